/** The `--cluster-options` file of the commands that start a test cluster. It holds the options of `startCluster`. */
import type { ClusterOptions } from '../../addons/testing/api/cluster-types.ts';
import { clusterOptions, MAX_BROKERS } from '../../addons/testing/api/input-schemas.ts';
import { parse } from '../../addons/testing/api/parse.ts';
import { isObject } from '../../base/is-object.ts';
import type { CommandContext } from '../../cli/command.ts';
import { usageError } from '../../cli/command-error.ts';
import { parseJson } from '../../cli/files/json-file.ts';
import { readText } from '../../cli/files/text-file.ts';

/** A file without `version` has this one. */
const FILE_VERSION = 1;

async function readFile(context: CommandContext, path: string): Promise<ClusterOptions> {
  if (path === '-') throw usageError('--cluster-options cannot read standard input', 'give the path of a file');
  const content = parseJson(context, await readText(context, path), path);
  if (!isObject(content)) throw usageError(`${path} must hold a JSON object`, 'for example {"brokers": 3}');
  const { version = FILE_VERSION, ...options } = content as Record<string, unknown>;
  if (version !== FILE_VERSION) {
    throw usageError(
      `${path} has the unsupported version ${JSON.stringify(version)}`,
      `this kts reads version ${FILE_VERSION}`,
    );
  }
  return parse(path, clusterOptions, options);
}

/** The command's own options override the file's. */
export async function readClusterOptions(
  context: CommandContext,
  path: string | undefined,
  { brokers, port, properties }: Pick<ClusterOptions, 'brokers' | 'port' | 'properties'>,
): Promise<ClusterOptions> {
  if (brokers !== undefined && (brokers < 1 || brokers > MAX_BROKERS))
    throw usageError(`--brokers must be from 1 to ${MAX_BROKERS}, not ${brokers}`);
  const file = path === undefined ? {} : await readFile(context, path);
  const merged = {
    ...file,
    brokers: brokers ?? file.brokers,
    port: port ?? file.port,
    properties: { ...file.properties, ...properties },
  };
  return parse('the cluster', clusterOptions, merged);
}
