/** The changes that the build makes to source files before it bundles them. */
import { ErrorCode } from '../../src/protocol/error-codes.ts';

const BUILTIN_IMPORT = /^import (?!type )([^;']*) from '(node:[^']+)';$/gm;
const DYNAMIC_BUILTIN_IMPORT = /(?<!typeof )\bimport\('(node:[^']+)'\)/g;
const ERROR_CODE = /(?<![\w.])ErrorCode\.([A-Z_]+)\b/g;
const ERROR_CLASS = /^(?:export )?(?:abstract )?class (\w+)(?:<.*>)? extends \w*(?:Error|Exception)\b.*?\{/gm;

function builtin(name: string): string {
  // Jest gives each test file its own `process`, with its own environment.
  if (name === 'node:process') return 'globalThis.process';
  return `/* @__PURE__ */ globalThis.process.getBuiltinModule('${name}')`;
}

/**
 * Replaces imports of built-in modules with getBuiltinModule, which works in every module format, bundler and test
 * runner. It is also faster: an import evaluates all exports, which takes 5 ms for `node:fs` and `node:util`.
 */
export function withBuiltins(text: string): string {
  const declarations = (line: string, clause: string, name: string): string => {
    const match = /^(\w+)?(?:, )?(?:\{([^}]*)\})?$/.exec(clause);
    if (match === null) throw new Error(`use a default or named import: ${line}`);
    const [, whole, named = ''] = match;
    const parts = named.split(',').map((part) => part.trim());
    const values = parts.filter((part) => part !== '' && !part.startsWith('type '));
    const patterns = whole === undefined ? [] : [whole];
    if (values.length > 0) patterns.push(`{ ${values.join(', ').replaceAll(' as ', ': ')} }`);
    return patterns.map((pattern) => `const ${pattern} = ${builtin(name)};`).join(' ');
  };
  return text
    .replace(BUILTIN_IMPORT, declarations)
    .replace(DYNAMIC_BUILTIN_IMPORT, (_, name) => `Promise.resolve(${builtin(name)})`);
}

/** Replaces error codes with their numbers. V8 keeps so large an object as a hash table, and a request reads it dozens of times. */
export function withErrorNumbers(text: string): string {
  return text.replace(ERROR_CODE, (code, name: keyof typeof ErrorCode) =>
    name in ErrorCode ? `(${ErrorCode[name]})` : code,
  );
}

/** Protects the names of error classes from a service's minifier. They appear in logs and in dead-letter headers. */
export function withErrorNames(text: string): string {
  return text.replace(ERROR_CLASS, "$& static get name() { return '$1'; }");
}
