/** Records Apache Kafka's responses in expected.txt. See scenario.ts for the setup. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import process from 'node:process';
import { RawConnection } from '../../support/raw-connection.ts';
import { runAcls } from './scenario.ts';

const connection = await RawConnection.open(process.argv[2] as string);
const lines = await runAcls((...request) => connection.send(...request));
writeFileSync(path.join(import.meta.dirname, 'expected.txt'), `${lines.join('\n')}\n`);
connection.close();
