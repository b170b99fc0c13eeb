/** Reads a text file in whatever encoding an editor has saved it; in default mode `-` is standard input. */
import { EXIT } from '../../base/kts-error.ts';
import { decodeText } from '../../base/text-encoding.ts';
import type { CommandContext } from '../command.ts';
import { CommandError } from '../command-error.ts';

const CHUNK_BYTES = 65_536;

async function standardInput(context: CommandContext): Promise<Buffer> {
  const input = context.input();
  const chunks: Buffer[] = [];
  for (;;) {
    const chunk = Buffer.alloc(CHUNK_BYTES);
    const size = await input.read(chunk, 0);
    if (size === 0) return Buffer.concat(chunks);
    chunks.push(chunk.subarray(0, size));
  }
}

export async function readText(
  context: CommandContext,
  path: string,
  strictText = `Unable to read file ${path}`,
): Promise<string> {
  if (path === '-' && context.mode === 'default') return decodeText(await standardInput(context), 'utf8');
  try {
    return decodeText(context.runtime.files.readFileSync(path), 'utf8');
  } catch (error) {
    const absent = (error as NodeJS.ErrnoException).code === 'ENOENT';
    throw new CommandError(
      absent ? `there is no file ${path}` : `${path} cannot be read: ${(error as Error).message}`,
      { stage: 'run', exitCode: absent ? EXIT.notFound : EXIT.usage, strictText, cause: error },
    );
  }
}
