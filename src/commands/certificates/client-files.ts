/** The properties files that use a node's or user's certificates. Users may edit them, so each is written only once. */
import { join } from 'node:path';
import { formatProperties } from '../../config/sources/properties.ts';

/** Maps alice's certificate to `User:alice`, and every node's certificate to `User:nodes`. */
const PRINCIPAL_RULES = 'RULE:^CN=.*,OU=nodes$/nodes/,RULE:^CN=(.*)$/$1/,DEFAULT';

function stores(folder: string, password: string): [string, string][] {
  return [
    ['ssl.keystore.type', 'PKCS12'],
    ['ssl.keystore.location', join(folder, 'keystore.p12')],
    ['ssl.keystore.password', password],
    ['ssl.key.password', password],
    ['ssl.truststore.type', 'PKCS12'],
    ['ssl.truststore.location', join(folder, 'truststore.p12')],
    ['ssl.truststore.password', password],
  ];
}

const NODE_NOTE = ` TLS for a node. Add these lines to its server.properties; where the folder lies elsewhere, change the two locations.
 Listeners use it when they are named so, for example:
   listeners=SSL://:9092,CONTROLLER://:9093
   listener.security.protocol.map=SSL:SSL,CONTROLLER:SSL
   inter.broker.listener.name=SSL`;

export function nodeProperties(folder: string, password: string): string {
  const clients = [
    ['ssl.client.auth', 'required'],
    ['ssl.principal.mapping.rules', PRINCIPAL_RULES],
  ] as const;
  return formatProperties([...stores(folder, password), ...clients], NODE_NOTE);
}

const USER_NOTE = ` For --command-config of every command, and for clients in Java.`;

export function userProperties(folder: string, password: string): string {
  return formatProperties([['security.protocol', 'SSL'], ...stores(folder, password)], USER_NOTE);
}

/** For `kcat -F` and other librdkafka clients. */
export function librdkafkaConfig(folder: string): string {
  return [
    'security.protocol=ssl',
    `ssl.ca.location=${join(folder, 'authority.pem')}`,
    `ssl.certificate.location=${join(folder, 'certificate.pem')}`,
    `ssl.key.location=${join(folder, 'key.pem')}`,
    '',
  ].join('\n');
}
