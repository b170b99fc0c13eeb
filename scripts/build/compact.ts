/**
 * Minifies the built files, because Node parses a whole file before it runs it. The names of functions, methods, classes and
 * top-level variables are kept, and lines stay short, so that stack traces are readable.
 */
import { transform } from 'esbuild';
import { minify } from 'rolldown/utils';
import { writeFile } from './files.ts';

const PRIVATE_MARK = '__ktsPrivate_';

/** Disguises private methods as public ones, because the minifier has no option to keep their names. */
function disguisePrivateMethods(code: string): string {
  // Shorter names could collide with the new names of private fields.
  const methods = new Set(code.match(/#[a-z]\w{2,}(?=\()/g));
  return code.replace(/#\w+/g, (name) => (methods.has(name) ? PRIVATE_MARK + name.slice(1) : name));
}

/** Also lowers the syntax that the oldest supported Node lacks. Returns `file`. */
export async function writeCompact(file: string, code: string): Promise<string> {
  // esbuild can shorten either all names or none.
  const renamed = await minify(file, disguisePrivateMethods(code), {
    compress: false,
    mangle: { toplevel: false, keepNames: true },
  });
  if (renamed.errors.length > 0) throw new Error(`cannot minify ${file}: ${renamed.errors[0]!.message}`);
  const printed = await transform(renamed.code.replaceAll(PRIVATE_MARK, '#'), {
    target: 'node22',
    minifyWhitespace: true,
    minifySyntax: true,
    lineLimit: 160,
    legalComments: 'none',
  });
  return writeFile(file, printed.code);
}
