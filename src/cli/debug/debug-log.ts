/**
 * The output of --debug on stderr: the source of each setting, and each connection and request. People paste it into
 * bug reports, so a value is printed only if its key is known to hold no secret.
 */
import { printable } from '../../base/printable.ts';
import { KTS_VERSION } from '../../base/versions.ts';
import { HIDDEN, isSecretKey } from '../../config/keys/secret-keys.ts';
import { observeHttp } from '../../runtime/net/observe-http.ts';
import type { CommandContext, DebugLog } from '../command.ts';
import { lineStart } from '../output.ts';
import { httpLine, linkLogger } from './request-lines.ts';

/** Any other key may be part of a multi-line secret whose line continuation is missing. */
const WELL_FORMED_KEY = /^(?:acks|retries|topic|profile|listeners|[a-z]+(?:\.[a-z][a-z\d]*)+)$/;
const PUBLIC_KEY =
  /^(?:[a-z]+|enable\..*)$|\.(?:ms|bytes|size|memory|records|id|rack|type|level|reset|strategy|algorithm|location|protocols?|mechanisms?|servers|controllers|url|listeners|roles|dirs?|partitions|factor|via)$/;

function shownValue(key: string, value: string): string {
  if (!PUBLIC_KEY.test(key) || isSecretKey(key)) return HIDDEN;
  // Such a value could have a secret on either side of the at sign.
  if (/[?=].*@/s.test(value)) return HIDDEN;
  // Removes the user info and the query of a URL, and a next line that a stray backslash has appended.
  return value.replace(/^(\w+:\/\/)?.*@/s, `$1${HIDDEN}@`).replace(/([?=]).*/s, `$1${HIDDEN}`);
}

function settingLogger(log: (line: string) => void): DebugLog {
  const reported = new Set<string>();
  const setting: DebugLog['setting'] = (key, value, origin) => {
    if (value === undefined || reported.has(`${key}=${value}`)) return;
    reported.add(`${key}=${value}`);
    log(`${WELL_FORMED_KEY.test(key) ? `${key}=${shownValue(key, value)}` : 'an unrecognized key'} from ${origin}`);
  };
  return {
    setting,
    settings: (properties, origin) => {
      for (const [key, value] of properties) setting(key, value, origin);
    },
  };
}

export async function withDebugLog<Result>(
  context: CommandContext,
  run: (context: CommandContext) => Promise<Result>,
): Promise<Result> {
  const { output, runtime } = context;
  const startMs = runtime.clock.monotonicMs();
  const log = (line: string): void => {
    const seconds = ((runtime.clock.monotonicMs() - startMs) / 1000).toFixed(3);
    output.err(`${lineStart(output)}debug ${seconds} ${printable(line)}\n`);
  };
  log(`kts ${KTS_VERSION}`);
  const stopObserving = observeHttp((event) => log(httpLine(event)));
  try {
    return await run({ ...context, debug: settingLogger(log), runtime: { ...runtime, observeLink: linkLogger(log) } });
  } finally {
    stopObserving();
  }
}
