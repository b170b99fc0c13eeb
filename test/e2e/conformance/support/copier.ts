/** The check for applications that copy numbers from one topic to another, exactly once. */
import process from 'node:process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { classPathOf } from './application.ts';
import { ApplicationDrill, PROGRESS_MS } from './application-drill.ts';
import { KAFKA_JARS } from './tools.ts';

const KILLS = Number(process.env['KTS_TEST_KILLS'] ?? 10);

/** The application's folder in test/e2e/conformance/applications has a Copier. */
export function checkCopier(application: string): void {
  const classPath = classPathOf(application);
  describe.skipIf(classPath === undefined || KAFKA_JARS === undefined)(`${application}, exactly once`, () => {
    let drill: ApplicationDrill;

    beforeAll(async () => {
      drill = await ApplicationDrill.start({
        classPath: classPath as string,
        main: 'Copier',
        group: 'copier',
        input: 'numbers',
        output: 'copies',
        value: String,
      });
    });

    afterAll(() => drill?.close());

    it(`copies every record once after ${KILLS} kills`, { timeout: (KILLS + 2) * PROGRESS_MS }, async () => {
      const count = await drill.run(KILLS);
      const copies = (await drill.committed(count)).map(([, value]) => Number(value));
      expect(copies.sort((a, b) => a - b)).toEqual(Array.from({ length: count }, (_, n) => n));
      console.log(`${count} records, ${KILLS} kills`);
    });
  });
}
