/** Regenerates docs/images/lab by playing the lessons of a live lab. */
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { LESSONS } from '../src/addons/lab/lessons/catalog.ts';
import { openLab, playStep, startLesson } from '../test/e2e/browser/lab/support.ts';

/** The number of steps after which a lesson's picture is taken. The manual shows no picture of the others. */
const STEPS: Readonly<Record<string, number>> = {
  keys: 3,
  batching: 3,
  groups: 4,
  commits: 3,
  acks: 2,
  isr: 3,
  epochs: 1,
  idempotence: 1,
  transactions: 2,
  segments: 3,
  retention: 3,
  quorum: 2,
};
/** Followers learn the high watermark with their next fetch. */
const SETTLE_MS = 1000;
const MARGIN_PX = 8;

const fileOf = (name: string) => path.join(import.meta.dirname, `../docs/images/lab/${name}.png`);

await using lab = await openLab({ viewport: { width: 1280, height: 920 } });
const { page } = lab;
for (const [index, { id }] of LESSONS.entries()) {
  const steps = STEPS[id];
  if (steps === undefined) continue;
  await startLesson(page, index);
  for (let step = 0; step < steps; step++) await playStep(page);
  await sleep(SETTLE_MS);
  const box = await page.locator('main > .view').boundingBox();
  if (box === null) throw new Error(`lesson '${id}' shows no view`);
  const clip = {
    x: box.x - MARGIN_PX,
    y: box.y - MARGIN_PX,
    width: box.width + 2 * MARGIN_PX,
    height: box.height + 2 * MARGIN_PX,
  };
  await page.screenshot({ path: fileOf(id), clip });
  if (id === 'acks') await page.screenshot({ path: fileOf('page') });
}
if (lab.errors.length > 0) throw new Error(`the lab's page failed: ${lab.errors.join('; ')}`);
