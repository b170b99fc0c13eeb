/** The options of `certificates`, a kts command that replaces keytool and openssl. */
import { flag, OUTPUT, tool, value } from '../../console/options/table.ts';

const HELP = flag('--help', 'print this page', { short: '-h' });
const KTS_ONLY = { ktsOnly: true } as const;

export const certificatesTable = tool({
  name: 'certificates',
  parser: 'argparse4j',
  summary: 'make the certificates of nodes and users, and tell what is in one',
  options: [HELP],
  subcommands: [
    {
      name: 'create',
      summary: 'make an authority, or go on with it; and certificates for a node and for users',
      ktsOnly: true,
      word: { name: 'DIRECTORY', help: 'where they go: a folder for the authority, for each node and for each user' },
      options: [
        HELP,
        value('--host', 'NAME…', 'all names and addresses under which clients and nodes reach the node', {
          ...KTS_ONLY,
          many: true,
          takesAll: true,
        }),
        value('--user', 'NAME…', 'users to make certificates for (default, with a new authority: client)', {
          ...KTS_ONLY,
          many: true,
          takesAll: true,
        }),
        value('--days', 'DAYS', 'how long they are valid', { ...KTS_ONLY, type: 'int32', default: '825' }),
        OUTPUT,
      ],
      exclusive: [],
    },
    {
      name: 'show',
      summary: 'tell in plain words what a certificate, key store or properties file has, and what is wrong with it',
      ktsOnly: true,
      word: { name: 'FILE', help: 'PEM, PKCS12 or JKS; or the properties of a node or client, with their passwords' },
      options: [
        HELP,
        value('--host', 'NAME', 'say whether it is valid for this name or address', KTS_ONLY),
        value('--config', 'FILE', 'properties with the password of the store (default: those beside it)', {
          ...KTS_ONLY,
          type: 'file',
        }),
        OUTPUT,
      ],
      exclusive: [],
    },
  ],
  examples: [
    { what: 'for a node on this machine, and a client', line: 'kts certificates create tls --host localhost' },
    {
      what: 'for another node, with all its names',
      line: 'kts certificates create tls --host kafka2 kafka2.example.com 10.0.0.2',
    },
    { what: 'for a user', line: 'kts certificates create tls --user alice' },
    {
      what: 'what a node uses, and what is wrong with it',
      line: 'kts certificates show tls/localhost/server.properties',
    },
  ],
});
