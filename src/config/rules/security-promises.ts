/**
 * Keys that restrict access to a node. A node that cannot enforce such a key does not start: a warning in the log might
 * be read too late.
 */
import { EXIT, KtsError } from '../../base/kts-error.ts';
import { canonicalText } from '../config-key.ts';
import { withoutListenerPrefix } from '../config-layers.ts';
import type { Properties } from '../config-values.ts';
import { BROKER_KEYS } from '../keys/broker-keys.ts';

/** Kafka's class, which keeps ACLs in the metadata. Its name stands for kts's own authorizer. */
const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';

/** Kafka's ZooKeeper-era authorizers, which evaluate ACLs by the same rules. */
const ZOOKEEPER_AUTHORIZERS = ['kafka.security.authorizer.AclAuthorizer', 'kafka.security.auth.SimpleAclAuthorizer'];

const PRINCIPAL_BUILDER = BROKER_KEYS.get('principal.builder.class')?.default;

interface SecurityPromise {
  /** `given` has the other keys of the node. */
  readonly isMade: (value: string, given: Properties) => boolean;
  /** What the key asks for, what is missing in kts, and what to do: in one line, since scripts show no more. */
  readonly reason: string;
}

const PROMISES: ReadonlyMap<string, SecurityPromise> = new Map([
  [
    'authorizer.class.name',
    {
      isMade: (value) => value !== '' && value !== STANDARD_AUTHORIZER && !ZOOKEEPER_AUTHORIZERS.includes(value),
      reason: `asks for a class of Java, and kts runs none: its own authorizer is ${STANDARD_AUTHORIZER}`,
    },
  ],
  [
    'principal.builder.class',
    {
      // Without an authorizer every name may do the same.
      isMade: (value, given) => value !== PRINCIPAL_BUILDER && (given.get('authorizer.class.name') ?? '').trim() !== '',
      reason:
        'asks for a class of Java that names clients, and kts runs none: ACLs would not find their users. Take the key out where ACLs have the names of certificates and log-ins (see ssl.principal.mapping.rules), else run this node with Apache Kafka',
    },
  ],
]);

/**
 * The reason why a key, with or without a listener's prefix, cannot be enforced; undefined when it restricts nothing.
 */
export function brokenPromise(name: string, text: string, given: Properties): KtsError | undefined {
  const base = withoutListenerPrefix(name);
  const promise = PROMISES.get(base);
  const row = BROKER_KEYS.get(base);
  if (promise === undefined || row === undefined || !promise.isMade(canonicalText(row, text), given)) return undefined;
  return new KtsError(`${name} ${promise.reason}`, { exitCode: EXIT.usage });
}

/** Throws for the first key that cannot be enforced. */
export function refuseBrokenPromises(given: Properties): void {
  for (const [name, text] of given) {
    const broken = brokenPromise(name, text, given);
    if (broken !== undefined) throw broken;
  }
}
