/** The options of `certificates`, a kts command that replaces keytool and openssl. */
import { OUTPUT, SHORT_HELP, tool, value } from '../../cli/options/table.ts';

const KTS_ONLY = { ktsOnly: true } as const;

export const certificatesTable = tool({
  name: 'certificates',
  parser: 'argparse4j',
  group: 'Security',
  summary: 'create and inspect TLS certificates',
  options: [SHORT_HELP],
  subcommands: [
    {
      name: 'create',
      summary: 'create or reuse a CA, and issue certificates for a node and for users',
      ktsOnly: true,
      word: { name: 'DIRECTORY', help: 'the output directory, with one folder for the CA and one per node and user' },
      options: [
        SHORT_HELP,
        value('--host', 'NAME…', 'all host names and IP addresses of the node', {
          ...KTS_ONLY,
          many: true,
          takesAll: true,
        }),
        value('--user', 'NAME…', 'users to issue certificates for (default with a new CA: client)', {
          ...KTS_ONLY,
          many: true,
          takesAll: true,
        }),
        value('--days', 'DAYS', 'validity period of the certificates', { ...KTS_ONLY, type: 'int32', default: '825' }),
        OUTPUT,
      ],
      exclusive: [],
    },
    {
      name: 'show',
      summary: 'describe the certificates in a PEM file, key store or properties file, and report problems',
      ktsOnly: true,
      word: { name: 'FILE', help: 'a PEM, PKCS12 or JKS file, or the properties file of a node or client' },
      options: [
        SHORT_HELP,
        value('--host', 'NAME', 'check that the certificate is valid for this host name or address', KTS_ONLY),
        value('--config', 'FILE', 'properties file with the store password (default: those next to the store)', {
          ...KTS_ONLY,
          type: 'file',
        }),
        OUTPUT,
      ],
      exclusive: [],
    },
  ],
  examples: [
    { what: 'create certificates for a local node and a client', line: 'kts certificates create tls --host localhost' },
    {
      what: 'add a node with all its names',
      line: 'kts certificates create tls --host kafka2 kafka2.example.com 10.0.0.2',
    },
    { what: 'add a user', line: 'kts certificates create tls --user alice' },
    {
      what: 'check the certificates of a node',
      line: 'kts certificates show tls/localhost/server.properties',
    },
  ],
});
