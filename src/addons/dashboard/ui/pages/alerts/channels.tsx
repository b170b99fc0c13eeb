/** The list of alert channels, and the dialog that edits one. Stored secrets never reach the browser. */

import { useState } from 'preact/hooks';
import { EVERYTHING } from '../../../server/permissions.ts';
import { send } from '../../api.ts';
import { Field } from '../../components/dialog.tsx';
import { Card, EmptyState, Note, Tag } from '../../components/layout.tsx';
import { serverText } from '../../components/loaded.tsx';
import { Table } from '../../components/table.tsx';
import { formatTime } from '../../format.ts';
import { language } from '../../language.ts';
import { useAllowed } from '../../session.ts';
import { actionColumn, DeleteDialog, FormDialog, useRequest } from './form.tsx';
import type { TabProps } from './rules.tsx';
import { text } from './strings.ts';

type Channel = TabProps['channels'][number];
type Settings = Channel['settings'];
type EmailSettings = Extract<Settings, { type: 'email' }>;

function EmailFields({ stored }: { stored: EmailSettings | undefined }) {
  return (
    <>
      <div class="alert-fields">
        <Field label={text.host}>
          <input class="field" name="host" required defaultValue={stored?.host ?? ''} />
        </Field>
        <Field label={text.port}>
          <input
            class="field"
            name="port"
            type="number"
            min={1}
            max={65_535}
            required
            defaultValue={String(stored?.port ?? 587)}
          />
        </Field>
        <Field label={text.security}>
          <Choice
            name="security"
            initial={stored?.security ?? 'starttls'}
            labels={{ starttls: 'STARTTLS (587)', tls: 'TLS (465)', none: text.unencrypted }}
          />
        </Field>
      </div>
      <div class="alert-fields">
        <Field label={text.username}>
          <input class="field" name="username" autocomplete="off" defaultValue={stored?.username ?? ''} />
        </Field>
        <Field label={text.password}>
          <input
            class="field"
            name="password"
            type="password"
            autocomplete="new-password"
            placeholder={stored?.username ? text.unchanged : ''}
          />
        </Field>
      </div>
      <Field label={text.from}>
        <input class="field" name="from" type="email" required defaultValue={stored?.from ?? ''} />
      </Field>
      <Field label={text.to} hint={text.toHint}>
        <input class="field" name="to" required defaultValue={stored?.to.join(', ') ?? ''} />
      </Field>
    </>
  );
}

/** The server keeps a stored secret only with the stored URL, so that an edit cannot send it to another receiver. */
function WebhookFields({ canSign, stored }: { canSign: boolean; stored: Channel | undefined }) {
  const [url, setUrl] = useState('');
  const [secret, setSecret] = useState('');
  const hasSecret = stored?.hasSecret === true;
  return (
    <>
      <Field label={text.url}>
        <input
          class="field"
          name="url"
          type="url"
          autocomplete="off"
          required={!stored}
          placeholder={stored ? text.unchanged : 'https://'}
          value={url}
          onInput={(event) => setUrl(event.currentTarget.value)}
        />
      </Field>
      {canSign && (
        <Field label={text.secret} hint={text.secretHint}>
          <input
            class="field"
            name="secret"
            type="password"
            autocomplete="new-password"
            placeholder={hasSecret && url === '' ? text.unchanged : ''}
            value={secret}
            onInput={(event) => setSecret(event.currentTarget.value)}
          />
        </Field>
      )}
      {hasSecret && url !== '' && secret.trim() === '' && <Note tone="warn">{text.secretRemoved}</Note>}
    </>
  );
}

function Choice({ name, initial, labels }: { name: string; initial: string; labels: Record<string, string> }) {
  const [value, setValue] = useState(initial);
  return (
    <select class="field" name={name} value={value} onChange={(event) => setValue(event.currentTarget.value)}>
      {Object.entries(labels).map(([key, label]) => (
        <option key={key} value={key}>
          {label}
        </option>
      ))}
    </select>
  );
}

function settingsOf(type: Settings['type'], field: (name: string) => string): Settings {
  const common = {
    name: field('name').trim() || text.types[type],
    language: field('language') as Settings['language'],
  };
  if (type !== 'email')
    return { ...common, type, url: field('url') || undefined, secret: field('secret').trim() || undefined };
  return {
    ...common,
    type,
    host: field('host'),
    port: Number(field('port')),
    security: field('security') as EmailSettings['security'],
    username: field('username'),
    password: field('password') || undefined,
    from: field('from'),
    to: field('to')
      .split(/[\s,;，；]+/)
      .filter(Boolean),
  };
}

export function ChannelDialog({ channel, onClose }: { channel?: Channel; onClose: () => void }) {
  const [type, setType] = useState(channel?.settings.type ?? (language === 'zh' ? 'dingtalk' : 'slack'));
  const stored = channel?.settings.type === type ? channel.settings : undefined;
  const submit = (field: (name: string) => string) =>
    channel === undefined
      ? send('post', '/alert-channels', {}, settingsOf(type, field))
      : send('put', '/alert-channels/:id', { id: channel.id }, settingsOf(type, field));
  return (
    <FormDialog title={channel ? text.editChannel : text.newChannel} submit={submit} onClose={onClose}>
      <div class="alert-fields">
        <Field label={text.type}>
          <select class="field" value={type} onChange={(event) => setType(event.currentTarget.value as typeof type)}>
            {Object.entries(text.types).map(([value, label]) => (
              <option key={value} value={value}>
                {label}
              </option>
            ))}
          </select>
        </Field>
        <Field label={text.name}>
          <input
            class="field"
            name="name"
            maxLength={80}
            defaultValue={channel?.settings.name ?? ''}
            placeholder={text.types[type]}
          />
        </Field>
        <Field label={text.language}>
          <Choice
            name="language"
            initial={channel?.settings.language ?? language}
            labels={{ en: 'English', zh: '中文' }}
          />
        </Field>
      </div>
      {type === 'email' ? (
        <EmailFields stored={stored?.type === 'email' ? stored : undefined} />
      ) : (
        <WebhookFields
          canSign={['dingtalk', 'feishu', 'webhook'].includes(type)}
          stored={stored === undefined ? undefined : channel}
        />
      )}
    </FormDialog>
  );
}

function Delivery({ lastAttemptMs, lastError, queued }: Channel) {
  if (lastAttemptMs === null) return <span class="dim">–</span>;
  return (
    <span class="alert-text">
      {lastError === null ? <Tag tone="ok">{text.delivered}</Tag> : <Tag tone="bad">{text.failed}</Tag>}{' '}
      {queued > 0 && <Tag tone="warn">{text.queued(queued)}</Tag>}{' '}
      <span class="dim optional">{formatTime(lastAttemptMs)}</span>
      {lastError !== null && <small class="alert-text">{serverText(lastError)}</small>}
    </span>
  );
}

export function ChannelsTab({ channels, reload }: TabProps) {
  const [edited, setEdited] = useState<Channel>();
  const [deleted, setDeleted] = useState<Channel>();
  const [tested, setTested] = useState<Channel>();
  const { isBusy, run, failure } = useRequest();
  const sendTest = (channel: Channel) => {
    setTested(channel);
    run(() => send('post', '/alert-channels/:id/test', { id: channel.id }).finally(reload));
  };
  const actions = actionColumn<Channel>(
    { [text.sendTest]: sendTest, [text.edit]: setEdited, [text.delete]: setDeleted },
    { isBusy, isHidden: !useAllowed('admin', EVERYTHING) },
  );
  const close = () => {
    for (const reset of [setEdited, setDeleted]) reset(undefined);
    reload();
  };
  if (channels.length === 0) {
    return (
      <Card>
        <EmptyState title={text.noChannels}>
          <p>{text.noChannelsHint}</p>
        </EmptyState>
      </Card>
    );
  }
  return (
    <>
      <Card>
        <Table
          label={text.tabs.channels}
          rows={channels}
          rowKey={({ id }) => id}
          columns={[
            {
              label: text.name,
              value: ({ settings }) => settings.name,
              cell: ({ settings }) => <b>{settings.name}</b>,
            },
            { label: text.type, isOptional: true, value: ({ settings }) => text.types[settings.type] },
            {
              label: text.destination,
              value: 'destination',
              isOptional: true,
              cell: ({ destination }) => <code>{destination}</code>,
            },
            {
              label: text.lastDelivery,
              value: 'lastAttemptMs',
              csv: [
                [text.reason, 'lastError'],
                [text.deliveryStates.waiting, 'queued'],
              ],
              kind: 'time',
              cell: (channel) => <Delivery {...channel} />,
            },
            ...actions,
          ]}
        />
      </Card>
      {failure}
      <div role="status">
        {tested && !isBusy && !failure && <Note tone="ok">{text.testSent(tested.settings.name)}</Note>}
      </div>
      {edited && <ChannelDialog channel={edited} onClose={close} />}
      {deleted && (
        <DeleteDialog
          name={deleted.settings.name}
          submit={() => send('delete', '/alert-channels/:id', { id: deleted.id })}
          onClose={close}
        />
      )}
    </>
  );
}
