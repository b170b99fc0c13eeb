/** Describes the changes of a plan as a diff. */

import { withUnit } from '../../base/config-units.ts';
import { printable } from '../../base/printable.ts';
import type { ConnectorChange } from './connectors.ts';
import type { Change, SettingChange } from './plan.ts';

const SIGNS = { create: '+', update: '~', delete: '-' } as const;

export interface DiffLine {
  readonly action: Change['action'];
  readonly text: string;
}

/** A connector's values have no units, because only its plugin knows what they mean. */
function settingLine({ name, from, to }: SettingChange, hasUnits: boolean): DiffLine {
  const action = from === null ? 'create' : to === null ? 'delete' : 'update';
  const values = [from, to].flatMap((value) =>
    value === null ? [] : [(hasUnits ? withUnit(name, value) : value) || '""'],
  );
  return { action, text: printable(`    ${SIGNS[action]} ${name}: ${values.join(' -> ')}`) };
}

/** Consecutive changes of the same item share a heading. */
export function diffLines(
  changes: readonly Pick<Change | ConnectorChange, 'type' | 'action' | 'subject' | 'settings'>[],
): DiffLine[] {
  return changes.flatMap(({ type, action, subject, settings }, i) => [
    ...(changes[i - 1]?.subject === subject && action === 'update'
      ? []
      : [{ action, text: printable(`${SIGNS[action]} ${subject}`) }]),
    ...settings.map((setting) => settingLine(setting, type !== 'putConnector')),
  ]);
}
