/** The notifications that have not reached their channel. */
import { describeMeasurement } from '../../../server/alerts/rule-kinds.ts';
import { send, useData } from '../../api.ts';
import { Card, Tag } from '../../components/layout.tsx';
import { serverText } from '../../components/loaded.tsx';
import { Table } from '../../components/table.tsx';
import { language } from '../../language.ts';
import { useAllowed } from '../../session.ts';
import { useRequest } from './form.tsx';
import { text } from './strings.ts';

export function Undelivered() {
  const { data, reload } = useData('/clusters/:cluster/alerts/undelivered');
  const { isBusy, run, failure } = useRequest();
  const canClear = useAllowed('change');
  if (!data?.notifications.length) return null;
  const rows = data.notifications.map((notification, index) => ({ ...notification, index }));
  const clear = () => run(() => send('delete', '/clusters/:cluster/alerts/undelivered', {}).then(reload));
  return (
    <Card title={text.undelivered}>
      <Table
        label={text.undelivered}
        rows={rows}
        rowKey={({ index }) => index}
        columns={[
          {
            label: text.state,
            value: ({ state }) => text.deliveryStates[state],
            cell: ({ state }) => <Tag tone={state === 'failed' ? 'bad' : 'warn'}>{text.deliveryStates[state]}</Tag>,
          },
          {
            label: text.message,
            value: ({ status }) => text.states[status],
            csv: [
              [text.rule, 'ruleName'],
              [text.subject, 'subject'],
              [text.value, 'value'],
              [text.otherAlerts, 'otherAlerts'],
            ],
            cell: ({ status, ruleName, kind, subject, value, otherAlerts }) => (
              <span class="alert-text">
                <b>{text.states[status]}</b> · {ruleName}
                <small class="alert-text">
                  {describeMeasurement(kind, { subject, value }, language)}
                  {otherAlerts > 0 && text.andMore(otherAlerts)}
                </small>
              </span>
            ),
          },
          {
            label: text.channel,
            value: 'channelName',
            csv: [[text.reason, 'reason']],
            cell: ({ channelName, reason }) => (
              <span class="alert-text">
                {channelName}
                {reason !== null && <small class="alert-text">{serverText(reason)}</small>}
              </span>
            ),
          },
          { label: text.time, isOptional: true, value: 'atMs', kind: 'time' },
        ]}
      />
      <div class="pager">
        <span class="grow dim">{data.hasMore ? text.olderHidden : text.undeliveredHint}</span>
        {canClear && rows.some(({ state }) => state === 'failed') && (
          <button type="button" class="button" disabled={isBusy} onClick={clear}>
            {text.clearFailed}
          </button>
        )}
      </div>
      {failure}
    </Card>
  );
}
