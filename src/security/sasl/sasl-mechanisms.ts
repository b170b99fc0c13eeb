/**
 * Builds a listener's SASL mechanisms from Kafka's keys and the node's JAAS configuration. A configuration that kts
 * cannot enforce is rejected here, before any listener opens.
 */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import type { ListenerValues } from '../../config/listener-values.ts';
import type { Random } from '../../runtime/runtime.ts';
import { type JaasModule, LOGIN_MODULES, parseJaas } from './jaas.ts';
import { OAuthBearerServer } from './oauth-bearer-server.ts';
import { PlainServer, plainUsers } from './plain-server.ts';
import type { SaslMechanism, SaslServer } from './sasl-server.ts';
import { scramMechanism } from './scram.ts';
import { type ScramAccounts, ScramServer } from './scram-server.ts';
import { isTokenValidator, OAUTHBEARER, type TokenSurroundings, tokenValidator } from './token-settings.ts';

export interface SaslSurroundings {
  /** The sections of the `java.security.auth.login.config` file, or null if there is no such file. */
  readonly jaasFile: ReadonlyMap<string, readonly JaasModule[]> | null;
  readonly accounts: ScramAccounts;
  readonly random: Random;
  /** See ScramServerOptions. */
  readonly secret: () => string;
  readonly tokens: TokenSurroundings;
}

const KNOWN = 'PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER';
const JAAS = 'sasl.jaas.config';
const CALLBACK_CLASS = 'sasl.server.callback.handler.class';

function refuse(message: string, hint: string): never {
  throw new KtsError(message, { hint, exitCode: EXIT.usage });
}

export function saslMechanisms(
  values: ListenerValues,
  surroundings: SaslSurroundings,
): ReadonlyMap<string, SaslMechanism> {
  const names = values.value('sasl.enabled.mechanisms') as readonly string[];
  if (names.length === 0) {
    refuse(
      `No SASL mechanisms are enabled for listener ${values.listener}`,
      `Set sasl.enabled.mechanisms to ${KNOWN}.`,
    );
  }
  return new Map(
    names.map((name) => {
      const newServer = serversOf(name, values, surroundings);
      return [name, { name, maxReauthMs: values.value('connections.max.reauth.ms', name) as number, newServer }];
    }),
  );
}

function serversOf(name: string, values: ListenerValues, surroundings: SaslSurroundings): () => SaslServer {
  const { listener } = values;
  if (name === 'GSSAPI') {
    refuse(
      `Listener ${listener} allows GSSAPI, which needs the Kerberos libraries of the system, and kts uses none`,
      `Set sasl.enabled.mechanisms to one or several of ${KNOWN}.`,
    );
  }
  const checker = values.ofMechanism(name, CALLBACK_CLASS);
  if (checker !== undefined && !(name === OAUTHBEARER && isTokenValidator(checker))) {
    refuse(
      `Listener ${listener} has the class ${checker} check ${name}, and kts cannot run Java`,
      `Take ${CALLBACK_CLASS} out, or run this node with Apache Kafka.`,
    );
  }
  if (name === 'PLAIN') {
    const users = new Map(serverModules(name, values, surroundings).filter(isPlain).reverse().flatMap(usersOf));
    return () => new PlainServer(users);
  }
  if (name === OAUTHBEARER) {
    const options = (givenModules(name, values, surroundings) ?? [])[0]?.options ?? new Map();
    const validate = tokenValidator(values, options, surroundings.tokens);
    return () => new OAuthBearerServer(validate);
  }
  const mechanism = scramMechanism(name);
  if (mechanism === undefined) {
    return refuse(
      `Listener ${listener} allows the SASL mechanism ${name}, which does not exist`,
      `There are ${KNOWN}.`,
    );
  }
  const { accounts, random, secret } = surroundings;
  return () => new ScramServer({ mechanism, accounts, random, secret: secret() });
}

const isPlain = ({ loginModule }: JaasModule): boolean => loginModule === LOGIN_MODULES.PLAIN;
const usersOf = (module: JaasModule): [string, string][] => [...plainUsers(module)];

/**
 * The listener's `sasl.jaas.config` takes precedence over the file. In the file, the listener's section takes
 * precedence over KafkaServer.
 */
function givenModules(
  mechanism: string,
  values: ListenerValues,
  surroundings: SaslSurroundings,
): readonly JaasModule[] | undefined {
  const text = values.ofMechanism(mechanism, JAAS);
  if (text === undefined) {
    const { jaasFile } = surroundings;
    return jaasFile?.get(`${values.listener.toLowerCase()}.KafkaServer`) ?? jaasFile?.get('KafkaServer');
  }
  const modules = parseJaas(text);
  if (modules.length === 1) return modules;
  return refuse(`JAAS config property contains ${modules.length} login modules, should be 1 module`, `See ${JAAS}.`);
}

function serverModules(
  mechanism: string,
  values: ListenerValues,
  surroundings: SaslSurroundings,
): readonly JaasModule[] {
  const key = `listener.name.${values.listener.toLowerCase()}.${mechanism.toLowerCase()}.${JAAS}`;
  return (
    givenModules(mechanism, values, surroundings) ??
    refuse(
      `Listener ${values.listener} allows ${mechanism}, and no users are set for it`,
      `Set ${key}=${LOGIN_MODULES.PLAIN} required user_NAME="PASSWORD";`,
    )
  );
}
