/** The options that make a suggested command reach the same cluster. */
import type { ParsedOptions } from '../../cli/parser/parsed-options.ts';
import { redactUrls } from '../../cli/redact-secrets.ts';

/** `--command-property` is left out, because it may hold a secret. */
export function connectionArguments(options: ParsedOptions): string[] {
  return ['bootstrap-server', 'profile', 'via', 'command-config'].flatMap((name) =>
    options.values(name).flatMap((value) => [`--${name}`, redactUrls(value)]),
  );
}
