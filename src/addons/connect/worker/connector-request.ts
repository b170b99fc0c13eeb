/** Parses the JSON that describes a connector, in a request or in a standalone worker's file. */
import { excerpt } from '../../../base/excerpt.ts';
import { isObject } from '../../../base/is-object.ts';
import type { Properties } from '../plugin/plugin.ts';
import { RequestError } from './request-error.ts';
import { TARGET_STATES, type TargetState } from './state/config-state.ts';

export const MAX_NAME_LENGTH = 1_000;

export interface NewConnector {
  readonly name: string;
  /** Includes the name. */
  readonly config: Properties;
  readonly initialState?: TargetState | undefined;
}

/** Numbers and booleans become the text that was written, so that a long number keeps its digits. */
export function parseObject(text: string): Readonly<Record<string, unknown>> {
  const keepText = (_: string, value: unknown, context?: { source?: string }): unknown =>
    typeof value === 'number' || typeof value === 'boolean' ? (context?.source ?? String(value)) : value;
  let parsed: unknown;
  try {
    parsed = JSON.parse(text, keepText);
  } catch (error) {
    // The parser's message quotes the text, which may hold a password.
    const place = /\(line \d+ column \d+\)/.exec((error as Error).message)?.[0];
    throw new RequestError(400, `Invalid JSON${place === undefined ? '' : ` ${place}`}`);
  }
  if (isObject(parsed)) return parsed;
  throw new RequestError(400, 'Expected a JSON object');
}

/** A null value removes its key. */
export function configPatch(object: Readonly<Record<string, unknown>>): Readonly<Record<string, string | null>> {
  const nested = Object.keys(object).find((key) => typeof object[key] !== 'string' && object[key] !== null);
  if (nested === undefined) return object as Record<string, string | null>;
  throw new RequestError(400, `The value of '${excerpt(nested)}' must be a string; a config is a flat map of strings`);
}

export function flatConfig(object: Readonly<Record<string, unknown>>): Properties {
  const unset = Object.keys(configPatch(object)).find((key) => object[key] === null);
  if (unset === undefined) return object as Properties;
  throw new RequestError(400, `Null value can not be supplied as the configuration value of '${excerpt(unset)}'`);
}

/** Adds the name to the config, which may only repeat it. */
export function namedConnector(name: string, config: Properties): NewConnector {
  if (name.trim() === '') throw new RequestError(400, 'The connector needs a name');
  if (name.length > MAX_NAME_LENGTH || /\p{Cc}/u.test(name) || !name.isWellFormed()) {
    throw new RequestError(400, `A connector name has at most ${MAX_NAME_LENGTH} characters, and no control character`);
  }
  const included = config['name'] ?? name;
  if (included === name) return { name, config: { ...config, name } };
  throw new RequestError(
    400,
    `Connector name configuration (${excerpt(included)}) doesn't match connector name in the URL (${name})`,
  );
}

/** `object` is the body of `POST /connectors`. */
export function newConnector(object: Readonly<Record<string, unknown>>): NewConnector {
  const { name, config, initial_state: state = null } = object;
  if (!isObject(config)) throw new RequestError(400, 'Expected {"name": NAME, "config": {…}}');
  const initialState = TARGET_STATES.find(
    (known) => typeof state === 'string' && (known === 'STARTED' ? 'RUNNING' : known) === state.toUpperCase(),
  );
  if (state !== null && initialState === undefined) {
    throw new RequestError(400, 'initial_state must be RUNNING, PAUSED or STOPPED');
  }
  return { ...namedConnector(typeof name === 'string' ? name.trim() : '', flatConfig(config)), initialState };
}
