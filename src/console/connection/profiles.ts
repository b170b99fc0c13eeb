/**
 * The defaults of default mode: first those of the environment, then the active profile of the user's configuration
 * file. Strict mode does not use them.
 */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { decodeText } from '../../base/text-encoding.ts';
import type { CommandContext } from '../command.ts';

export interface Profile {
  readonly bootstrapServer?: string;
  readonly topic?: string;
  /** The path of a client's properties file, or the properties themselves. */
  readonly clientConfig?: string | Readonly<Record<string, string>>;
}

export interface ProfilesFile {
  readonly active?: string;
  readonly profiles: Readonly<Record<string, Profile>>;
}

const known = new WeakMap<CommandContext, ProfilesFile | undefined>();

/** Undefined for a user without a home directory. */
export function profilesPath(env: NodeJS.ProcessEnv): string | undefined {
  const home = env['HOME'] || env['USERPROFILE'];
  const base = env['XDG_CONFIG_HOME'] || (home && `${home}/.config`);
  return base ? `${base}/kts/config.json` : undefined;
}

function isMap(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function check(path: string, parsed: unknown): ProfilesFile {
  const wrong = (what: string) =>
    new KtsError(`${path}: ${what}`, {
      hint: 'it holds { "active": NAME, "profiles": { NAME: { "bootstrapServer", "topic", "clientConfig" } } }',
      exitCode: EXIT.usage,
    });
  if (!isMap(parsed)) throw wrong('this is no object');
  const { active, profiles = {}, ...others } = parsed;
  if (active !== undefined && active !== null && typeof active !== 'string') throw wrong('"active" is no text');
  if (!isMap(profiles)) throw wrong('"profiles" is no object');
  for (const [name, profile] of Object.entries(profiles)) {
    if (!isMap(profile)) throw wrong(`profile ${name} is no object`);
    for (const key of ['bootstrapServer', 'topic']) {
      if (profile[key] !== undefined && typeof profile[key] !== 'string') throw wrong(`"${key}" of ${name} is no text`);
    }
    const config = profile['clientConfig'];
    if (config !== undefined && typeof config !== 'string' && !isMap(config)) {
      throw wrong(`"clientConfig" of ${name} is neither a file nor an object`);
    }
  }
  return { ...others, profiles: profiles as ProfilesFile['profiles'], ...(active ? { active: active as string } : {}) };
}

/** The content of the file; undefined when it does not exist. */
export function readProfiles(context: CommandContext): ProfilesFile | undefined {
  if (known.has(context)) return known.get(context);
  const path = profilesPath(context.env);
  let file: ProfilesFile | undefined;
  if (path !== undefined && context.runtime.files.statSync(path) !== null) {
    let parsed: unknown;
    try {
      parsed = JSON.parse(decodeText(context.runtime.files.readFileSync(path), 'utf8'));
    } catch (error) {
      // Node repeats the text around some faults, and there may be a password.
      const isRepeated = error instanceof SyntaxError && error.message.includes('is not valid JSON');
      throw new KtsError(`${path} cannot be read: ${isRepeated ? 'it is not JSON' : (error as Error).message}`, {
        hint: 'mend it, or remove it',
        exitCode: EXIT.usage,
        cause: error,
      });
    }
    file = check(path, parsed);
  }
  known.set(context, file);
  return file;
}

/** The active profile in default mode. */
export function activeProfile(context: CommandContext): Profile | undefined {
  if (context.mode === 'strict') return undefined;
  const file = readProfiles(context);
  return file?.active === undefined ? undefined : file.profiles[file.active];
}

export function defaultBootstrap(context: CommandContext): string | undefined {
  const named = context.env['KTS_BOOTSTRAP_SERVER'];
  if (named || context.mode === 'strict') return named;
  const profile = activeProfile(context);
  const active = readProfiles(context)?.active;
  // Without it the command would go to whatever cluster runs on this machine.
  if (profile === undefined && active !== undefined) {
    const hint = 'kts profile use NAME, or kts profile leave';
    throw new KtsError(`the active profile '${active}' does not exist`, { hint, exitCode: EXIT.usage });
  }
  return profile?.bootstrapServer;
}

export function defaultTopic(context: CommandContext): string | undefined {
  return context.env['KTS_TOPIC'] || activeProfile(context)?.topic;
}

/** The client properties of the profile: a file, or the properties. */
export function defaultClientConfig(context: CommandContext): Profile['clientConfig'] {
  return activeProfile(context)?.clientConfig;
}
