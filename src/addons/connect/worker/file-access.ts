/**
 * Limits the files that connectors can use, because whoever can call the REST API acts as the worker's user. The keys
 * that name a file are checked before a config is used. Connectors check again whenever they open a file, which also
 * covers rotated files, the paths in offsets and URLs, and links that have changed.
 */
import { dirname, isAbsolute, join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { tryOr } from '../../../base/try-or.ts';
import { ConfigError } from '../../../config/config-error.ts';
import type { PropertyReader } from '../../../config/service-properties.ts';
import { fileLocation, isPrivatePath } from '../../../runtime/files/file-location.ts';
import { nodeProcesses } from '../../../runtime/process/processes.ts';
import type { Files } from '../../../runtime/runtime.ts';
import { parseJaas } from '../../../security/sasl/jaas.ts';
import type { Properties } from '../plugin/plugin.ts';
import { isOpenToOtherHosts, needsCredentials, type RestConfig } from '../rest/config.ts';
import { Secrets } from '../tasks/config/secrets.ts';
import type { WorkerContext } from '../tasks/task.ts';

const ALLOWED_PATHS = 'kts.allowed.paths';
const PROVIDER_PATHS = /^config\.providers\..*\.param\.allowed\.paths$/;
const FILE_KEY = /(?:^|\.)file$|ssl\..*\.location$|\.keytab$/;
const FILE_OPTION = /^(?:keyTab|ticketCache|useKeytab|useCcache)$/;
/** The file sink's names for the worker's standard output. */
const STANDARD_OUTPUT = ['', '/dev/stdout'];

/** Throws a ConfigError if connectors may not use the file. */
export type PathCheck = (path: string) => void;

function contains(directory: string, location: string): boolean {
  const path = relative(fileLocation(directory), location);
  return !isAbsolute(path) && path.split(sep)[0] !== '..';
}

/** Temporary directories also hold ticket caches, and the data of nodes that use Kafka's default `log.dirs`. */
function isSharedTemporaryFile(location: string, files: Files): boolean {
  const root = ['/tmp', nodeProcesses.temporaryDirectory].find((directory) => contains(directory, location));
  if (root === undefined || isPrivatePath(location)) return false;
  for (let path = dirname(location); !contains(path, fileLocation(root)); path = dirname(path)) {
    if (isPrivatePath(path) || files.statSync(join(path, 'meta.properties')) !== null) return false;
  }
  return true;
}

/** Returns undefined if connectors may use every file. `trustsLocalUsers` is the default of Kafka's scripts. */
export function readPathCheck(
  reader: PropertyReader,
  rest: RestConfig,
  { files, trustsLocalUsers = false }: { readonly files: Files; readonly trustsLocalUsers?: boolean },
): PathCheck | undefined {
  const listed = reader.list(ALLOWED_PATHS);
  const notAbsolute = listed.find((path) => !isAbsolute(path));
  if (notAbsolute !== undefined) {
    throw new ConfigError(`invalid ${ALLOWED_PATHS} '${notAbsolute}'`, { hint: 'use absolute paths' });
  }
  const isListed = reader.properties.has(ALLOWED_PATHS);
  const isLocal = !isOpenToOtherHosts(rest) && !rest.allowedOrigins.includes('*');
  if (!isListed && (needsCredentials(rest) || (isLocal && trustsLocalUsers))) return undefined;
  const providerKeys = [...reader.properties.keys()].filter((key) => PROVIDER_PATHS.test(key));
  const directories = isListed ? listed : providerKeys.flatMap((key) => reader.list(key));
  return (path) => {
    const location = fileLocation(path);
    if (directories.some((directory) => contains(directory, location))) return;
    if (!isListed && isLocal && isSharedTemporaryFile(location, files)) return;
    const remedy = `add it or its directory to the worker's ${ALLOWED_PATHS} (CONNECT_KTS_ALLOWED_PATHS beside a node or in the image)`;
    throw new ConfigError(
      `connectors may not use the file '${path}'; ${remedy}${isListed ? '' : ', or require passwords with kts.users.file'}`,
    );
  };
}

function namedFiles(key: string, value: string): string[] {
  if (FILE_KEY.test(key)) return STANDARD_OUTPUT.includes(value) ? [] : [value];
  if (key.endsWith('.url') && /^file:/i.test(value)) return [tryOr(() => fileURLToPath(value), value)];
  if (!key.endsWith('sasl.jaas.config')) return [];
  const options = tryOr(() => parseJaas(value), []).flatMap((module) => [...module.options]);
  return options.flatMap(([name, path]) => (FILE_OPTION.test(name) ? path.replace(/^file:/i, '') : []));
}

/** Throws a ConfigError if the config names a file that connectors may not use, in a value or a provider reference. */
export function checkNamedFiles(host: WorkerContext, config: Properties): void {
  const { files, checkPath } = host.runtime;
  if (checkPath === undefined) return;
  const paths: string[] = [];
  const readFileSync = (path: string): Buffer => {
    paths.push(path);
    checkPath(path);
    return files.readFileSync(path);
  };
  const watchedFiles: Files = Object.create(files, { readFileSync: { value: readFileSync } });
  const secrets = new Secrets({ ...host, runtime: { ...host.runtime, files: watchedFiles } });
  for (const [key, value] of Object.entries(config)) {
    // Validation and the task report a reference that has no value.
    paths.push(...tryOr(() => namedFiles(key, secrets.resolveValue(key, value).trim()), []));
  }
  for (const path of paths) checkPath(path);
}
