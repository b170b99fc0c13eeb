/** Names the firing rules on the overview. */
import { useData } from '../../api.ts';
import { Note } from '../../components/layout.tsx';
import { href } from '../../router.ts';
import { text } from './strings.ts';

const MAX_NAMES = 3;

export function FiringNote() {
  const { alerts = [] } = useData('/clusters/:cluster/alerts').data ?? {};
  const names = [
    ...new Set(alerts.filter(({ isFiring, isSilenced }) => isFiring && !isSilenced).map(({ ruleName }) => ruleName)),
  ];
  if (names.length === 0) return null;
  return (
    <Note tone="bad" link={{ label: text.alerts, href: href(['alerts']) }}>
      <b>{text.states.firing}</b> · {names.slice(0, MAX_NAMES).join(', ')}
      {names.length > MAX_NAMES && ', …'}
    </Note>
  );
}
