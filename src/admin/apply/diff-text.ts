/** Describes the changes of a plan as a diff. */
import { printable } from '../../base/printable.ts';
import { withUnit } from '../configs/config-units.ts';
import type { Change, SettingChange } from './plan.ts';

const SIGNS = { create: '+', update: '~', delete: '-' } as const;

export interface DiffLine {
  readonly action: Change['action'];
  readonly text: string;
}

function settingLine({ name, from, to }: SettingChange): DiffLine {
  const action = from === null ? 'create' : to === null ? 'delete' : 'update';
  const values = [from, to].flatMap((value) => (value === null ? [] : [withUnit(name, value) || '""']));
  return { action, text: printable(`    ${SIGNS[action]} ${name}: ${values.join(' -> ')}`) };
}

/** Consecutive changes of the same item share a heading. */
export function diffLines(changes: readonly Change[]): DiffLine[] {
  return changes.flatMap(({ action, subject, settings }, i) => [
    ...(changes[i - 1]?.subject === subject && action === 'update'
      ? []
      : [{ action, text: printable(`${SIGNS[action]} ${subject}`) }]),
    ...settings.map(settingLine),
  ]);
}
