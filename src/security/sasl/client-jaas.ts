/**
 * Finds a client's credentials as Java does: in `sasl.jaas.config`, or else in the KafkaClient section of the file that
 * `-Djava.security.auth.login.config` names in KAFKA_OPTS.
 */
import { ConfigError, ILLEGAL_ARGUMENT } from '../../config/config-error.ts';
import { systemProperties } from '../../config/sources/java-options.ts';
import type { Files } from '../../runtime/runtime.ts';
import { type JaasModule, parseJaas, parseJaasFile } from './jaas.ts';

const SECTION = 'KafkaClient';
const JAAS_FILE = 'java.security.auth.login.config';
const HINT = 'set sasl.jaas.config=… required username="…" password="…";';

export interface JaasSources {
  /** `sasl.jaas.config`. */
  readonly config: string | null;
  /** KAFKA_OPTS. */
  readonly javaOptions: string | undefined;
  readonly files: Pick<Files, 'readFileSync'>;
}

export function clientModule({ config, javaOptions, files }: JaasSources): JaasModule {
  if (config !== null) return onlyModule(parseJaas(config));
  const properties = systemProperties(javaOptions);
  const path = properties.get(JAAS_FILE);
  const found = path === undefined ? undefined : parseJaasFile(read(path, files), properties).get(SECTION);
  if (found !== undefined) return onlyModule(found);
  const where = path === undefined ? 'is not set' : `is ${path}`;
  throw new ConfigError(
    `Could not find a '${SECTION}' entry in the JAAS configuration. System property '${JAAS_FILE}' ${where}`,
    { exception: ILLEGAL_ARGUMENT, hint: HINT },
  );
}

function onlyModule(modules: readonly JaasModule[]): JaasModule {
  const [module] = modules;
  if (module !== undefined && modules.length === 1) return module;
  throw new ConfigError(`JAAS config property contains ${modules.length} login modules, should be 1 module`, {
    exception: ILLEGAL_ARGUMENT,
    hint: 'keep only one login module',
  });
}

function read(path: string, files: Pick<Files, 'readFileSync'>): string {
  try {
    return files.readFileSync(path).toString('utf8');
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw new ConfigError(`cannot read the JAAS file ${path} (${code}), set by -D${JAAS_FILE} in KAFKA_OPTS`);
  }
}
