/**
 * Minifies the built files, because Node parses a whole file before it runs it. The names of functions, classes and
 * top-level variables are kept, and lines stay short, so that stack traces are readable.
 */
import { transform } from 'esbuild';
import { minify } from 'rolldown/utils';
import { writeFile } from './files.ts';

/** Also lowers the syntax that the oldest supported Node lacks. Returns `file`. */
export async function writeCompact(file: string, code: string): Promise<string> {
  // esbuild can shorten either all names or none.
  const renamed = await minify(file, code, { compress: false, mangle: { toplevel: false, keepNames: true } });
  if (renamed.errors.length > 0) throw new Error(`cannot minify ${file}: ${renamed.errors[0]!.message}`);
  const printed = await transform(renamed.code, {
    target: 'node22',
    minifyWhitespace: true,
    minifySyntax: true,
    lineLimit: 160,
    legalComments: 'none',
  });
  return writeFile(file, printed.code);
}
