/** The list of alert rules, and the dialog that edits one. */
import { useState } from 'preact/hooks';
import { describeThreshold, RULE_KINDS, type RuleKind } from '../../../server/alerts/rule-kinds.ts';
import { type Output, send } from '../../api.ts';
import { Field } from '../../components/dialog.tsx';
import { DurationField } from '../../components/duration-field.tsx';
import { Card, EmptyState } from '../../components/layout.tsx';
import { Table } from '../../components/table.tsx';
import { language } from '../../language.ts';
import { useAllowed } from '../../session.ts';
import { type AlertState, DeleteDialog, FormDialog, stateColumn, useActionColumn, useRequest } from './form.tsx';
import { text } from './strings.ts';

export interface TabProps {
  readonly data: Output<'/clusters/:cluster/alerts'>;
  readonly channels: Output<'/alert-channels'>['channels'];
  readonly reload: () => void;
}

type Rule = TabProps['data']['rules'][number];

const RECOMMENDED_FOR_SECONDS: Readonly<Partial<Record<RuleKind, number>>> = {
  'broker-down': 60,
  'controller-missing': 60,
  'offline-partitions': 60,
  'under-replicated': 300,
  'disk-usage': 300,
  'lag-seconds': 300,
};

function FindingFields({ rule }: { rule: Rule | undefined }) {
  return (
    <>
      <Field label={text.severity}>
        <select class="field" name="severity">
          {Object.entries(text.severities).map(([value, label]) => (
            <option key={value} value={value} {...{ defaultSelected: value === (rule?.severity ?? 'warning') }}>
              {label}
            </option>
          ))}
        </select>
      </Field>
      <Field label={text.findings} hint={text.findingsHint}>
        <input class="field" name="pattern" maxLength={255} defaultValue={rule?.pattern ?? ''} />
      </Field>
    </>
  );
}

export function RuleDialog({
  rule,
  pattern = '',
  channels,
  onClose,
}: Pick<TabProps, 'channels'> & { rule?: Rule; pattern?: string; onClose: () => void }) {
  const [kind, setKind] = useState<RuleKind>(rule?.kind ?? 'lag-seconds');
  const { selects, defaultThreshold = 0, isDuration, [language]: wording } = RULE_KINDS[kind];
  const threshold = kind === rule?.kind ? rule.threshold : defaultThreshold;
  const submit = (field: (name: string) => string, form: FormData) => {
    const body = {
      kind,
      name: field('name').trim() || wording.label,
      pattern: field('pattern'),
      ...(kind === 'finding' && { severity: field('severity') as Rule['severity'] }),
      threshold: isDuration ? Number(field('thresholdMs')) / 1000 : Number(field('threshold')),
      forSeconds: Math.round(Number(field('forMs')) / 1000),
      channelIds: form.getAll('channel').map(Number),
      isEnabled: form.has('isEnabled'),
    };
    if (rule === undefined) return send('post', '/clusters/:cluster/alerts/rules', {}, body);
    return send('put', '/clusters/:cluster/alerts/rules/:id', { id: rule.id }, body);
  };
  return (
    <FormDialog title={rule ? text.editRule : text.newRule} submit={submit} onClose={onClose}>
      <Field label={text.condition}>
        <select class="field" value={kind} onChange={(event) => setKind(event.currentTarget.value as RuleKind)}>
          {Object.entries(RULE_KINDS).map(([value, { [language]: words }]) => (
            <option key={value} value={value}>
              {words.label}
            </option>
          ))}
        </select>
      </Field>
      {kind === 'finding' && <FindingFields rule={rule?.kind === kind ? rule : undefined} />}
      {selects && (
        <Field label={text.selects[selects]} hint={text.patternHint}>
          <input
            class="field"
            name="pattern"
            maxLength={255}
            defaultValue={rule?.pattern ?? pattern}
            placeholder={text.all[selects]}
          />
        </Field>
      )}
      <div class="alert-fields">
        {isDuration && (
          <DurationField label={text.behindAbove} name="thresholdMs" unitMs={1000} initialMs={threshold * 1000} />
        )}
        {wording.unit && !isDuration && (
          <Field key={kind} label={(kind === 'rate-below' ? text.below : text.above)(wording.unit)}>
            <input
              class="field"
              name="threshold"
              type="number"
              min={0}
              step="any"
              required
              defaultValue={String(threshold)}
            />
          </Field>
        )}
        <DurationField
          label={text.forSeconds}
          name="forMs"
          unitMs={1000}
          initialMs={(rule?.forSeconds ?? 60) * 1000}
          maxMs={86_400_000}
        />
      </div>
      <fieldset>
        <legend>{text.notify}</legend>
        {channels.length === 0 && <span class="dim">{text.noChannelsHint}</span>}
        {channels.map(({ id, settings }) => (
          <label key={id} class="check">
            <input type="checkbox" name="channel" value={id} defaultChecked={rule?.channelIds.includes(id) ?? true} />
            {settings.name}
          </label>
        ))}
      </fieldset>
      <Field label={text.name}>
        <input class="field" name="name" maxLength={80} defaultValue={rule?.name ?? ''} placeholder={wording.label} />
      </Field>
      <label class="check">
        <input type="checkbox" name="isEnabled" defaultChecked={rule?.isEnabled ?? true} />
        {text.enabled}
      </label>
    </FormDialog>
  );
}

export function NoRules({ channels, reload }: TabProps) {
  const { isBusy, run, failure } = useRequest();
  const addRecommended = async () => {
    const channelIds = channels.map(({ id }) => id);
    for (const [kind, forSeconds] of Object.entries(RECOMMENDED_FOR_SECONDS) as [RuleKind, number][]) {
      const { defaultThreshold: threshold = 0, [language]: wording } = RULE_KINDS[kind];
      await send(
        'post',
        '/clusters/:cluster/alerts/rules',
        {},
        { name: wording.label, kind, threshold, forSeconds, channelIds },
      );
    }
    reload();
  };
  return (
    <Card>
      <EmptyState title={text.noRules}>
        <p>{text.noRulesHint}</p>
        {useAllowed('change') && (
          <button type="button" class="button" disabled={isBusy} onClick={() => run(addRecommended)}>
            {text.addRecommended}
          </button>
        )}
        {failure}
      </EmptyState>
    </Card>
  );
}

function stateOf(rule: Rule, alerts: TabProps['data']['alerts']): AlertState {
  const own = alerts.filter(({ ruleId }) => ruleId === rule.id);
  if (!rule.isEnabled) return 'off';
  if (own.some(({ isFiring }) => isFiring)) return 'firing';
  if (own.length === 0) return 'ok';
  return own.every(({ isSilenced }) => isSilenced) ? 'silenced' : 'pending';
}

export function RulesTab(props: TabProps) {
  const { data, channels, reload } = props;
  const [edited, setEdited] = useState<Rule>();
  const [deleted, setDeleted] = useState<Rule>();
  const actions = useActionColumn<Rule>({ [text.edit]: setEdited, [text.delete]: setDeleted });
  const close = () => {
    setEdited(undefined);
    setDeleted(undefined);
    reload();
  };
  const notified = ({ channelIds }: Rule) =>
    channels.flatMap(({ id, settings }) => (channelIds.includes(id) ? [settings.name] : [])).join(', ');
  if (data.rules.length === 0) return <NoRules {...props} />;
  return (
    <Card>
      <Table
        label={text.tabs.rules}
        rows={data.rules}
        rowKey={({ id }) => id}
        columns={[
          stateColumn<Rule>((rule) => stateOf(rule, data.alerts)),
          { label: text.name, value: 'name', cell: ({ name }) => <b class="alert-text">{name}</b> },
          {
            label: text.condition,
            value: ({ kind }) => RULE_KINDS[kind][language].label,
            csv: [
              [
                text.threshold,
                ({ kind, threshold, severity = 'warning' }) =>
                  kind === 'finding' ? text.severities[severity] : threshold,
              ],
            ],
            isOptional: true,
            cell: ({ kind, threshold, severity = 'warning' }) =>
              `${RULE_KINDS[kind][language].label} ${kind === 'finding' ? `· ${text.severities[severity]}` : describeThreshold(kind, threshold, language)}`,
          },
          {
            label: text.appliesTo,
            isOptional: true,
            value: ({ pattern }) => pattern || '*',
            csv: [[text.selects.topic, 'topics']],
            cell: ({ kind, pattern, topics }) => (
              <>
                {pattern ? <code>{pattern}</code> : text.all[RULE_KINDS[kind].selects ?? 'cluster']}
                {topics && (
                  <small class="dim alert-text">
                    {text.selects.topic} {topics.join(', ')}
                  </small>
                )}
              </>
            ),
          },
          { label: text.holdsFor, isOptional: true, value: ({ forSeconds }) => forSeconds * 1000, kind: 'ms' },
          {
            label: text.notify,
            value: notified,
            isOptional: true,
            cell: (rule) => notified(rule) || <span class="dim">{text.pageOnly}</span>,
          },
          ...actions,
        ]}
      />
      {edited && <RuleDialog rule={edited} channels={channels} onClose={close} />}
      {deleted && (
        <DeleteDialog
          name={deleted.name}
          submit={() => send('delete', '/clusters/:cluster/alerts/rules/:id', { id: deleted.id })}
          onClose={close}
        />
      )}
    </Card>
  );
}
