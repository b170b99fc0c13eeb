/**
 * The credentials with which a node authenticates to other nodes. They are configured next to the listener's users: in
 * `listener.name.NAME.MECHANISM.sasl.jaas.config`, or else in the KafkaServer section of the JAAS file.
 */
import { ConfigError } from '../../config/config-error.ts';
import type { ListenerValues } from '../../config/listener-values.ts';
import type { Files } from '../../runtime/runtime.ts';
import { type JaasModule, LOGIN_MODULES, parseJaas, parseJaasFile } from './jaas.ts';

const JAAS = 'sasl.jaas.config';

export interface NodeJaasOptions {
  readonly values: ListenerValues;
  readonly mechanism: string;
  /** The system properties in KAFKA_OPTS. */
  readonly systemProperties?: ReadonlyMap<string, string> | undefined;
  readonly files: Pick<Files, 'readFileSync'>;
}

export function nodeModule({ values, mechanism, systemProperties, files }: NodeJaasOptions): JaasModule {
  const text = values.ofMechanism(mechanism, JAAS);
  const listener = values.listener.toLowerCase();
  const modules = text === undefined ? sectionOf(systemProperties ?? new Map(), listener, files) : parseJaas(text);
  const className = LOGIN_MODULES[mechanism.startsWith('SCRAM') ? 'SCRAM' : (mechanism as 'PLAIN' | 'OAUTHBEARER')];
  const found = modules.find(({ loginModule }) => loginModule === className) ?? modules[0];
  if (found !== undefined) return found;
  throw new ConfigError(`no ${mechanism} credentials are configured for this node`, {
    hint: `set listener.name.${listener}.${mechanism.toLowerCase()}.${JAAS}=${className} required username="…" password="…";`,
  });
}

function sectionOf(
  systemProperties: ReadonlyMap<string, string>,
  listener: string,
  files: NodeJaasOptions['files'],
): readonly JaasModule[] {
  const path = systemProperties.get('java.security.auth.login.config');
  if (path === undefined) return [];
  const sections = parseJaasFile(files.readFileSync(path).toString('utf8'), systemProperties);
  return sections.get(`${listener}.KafkaServer`) ?? sections.get('KafkaServer') ?? [];
}
