/** The actions on the selected topic and on the whole cluster. */
import type { VNode } from 'preact';
import { Checkbox, TextField } from '../../../dashboard/ui/changes/fields.tsx';
import { act, type Snapshot } from '../connection.ts';
import { Button } from '../controls.tsx';
import { ActionForm } from './action-form.tsx';
import { text } from './strings.ts';

const SUGGESTED_CONFIGS = [
  'cleanup.policy',
  'delete.retention.ms',
  'index.interval.bytes',
  'min.insync.replicas',
  'retention.bytes',
  'retention.ms',
  'unclean.leader.election.enable',
];

function CreateTopic() {
  return (
    <ActionForm
      title={text.createTopic}
      initial={{ topic: '', partitions: '1', replicas: '3' }}
      actionOf={({ topic, partitions, replicas }) => ({
        type: 'createTopic',
        topic,
        partitions: Number(partitions),
        replicationFactor: Number(replicas),
      })}
    >
      {(bind) => (
        <>
          <TextField label={text.name} {...bind('topic')} />
          <TextField label={text.partitions} type="number" {...bind('partitions')} />
          <TextField label={text.replicationFactor} type="number" {...bind('replicas')} />
        </>
      )}
    </ActionForm>
  );
}

export function Tools({ selection: { topic, partition, partitionCount } }: Snapshot): VNode {
  return (
    <div class="row small tools">
      <CreateTopic />
      <ActionForm
        title={text.addPartitions}
        initial={{ total: `${partitionCount + 1}` }}
        actionOf={({ total }) => ({ type: 'addPartitions', topic, partitions: Number(total) })}
      >
        {(bind) => <TextField label={text.partitions} type="number" {...bind('total')} />}
      </ActionForm>
      <ActionForm
        title={text.setConfig}
        initial={{ key: '', value: '' }}
        actionOf={(values) => ({ type: 'setConfig', topic, ...values })}
      >
        {(bind) => (
          <>
            <TextField label={text.name} suggestions={SUGGESTED_CONFIGS} {...bind('key')} />
            <TextField label={text.value} {...bind('value')} />
          </>
        )}
      </ActionForm>
      <ActionForm
        title={text.sendMany}
        initial={{ count: '1000', bytes: '20' }}
        actionOf={({ count, bytes }) => ({ type: 'sendMany', topic, count: Number(count), valueBytes: Number(bytes) })}
      >
        {(bind) => (
          <>
            <TextField label={text.count} type="number" {...bind('count')} />
            <TextField label={text.valueBytes} type="number" {...bind('bytes')} />
          </>
        )}
      </ActionForm>
      {(['roll', 'compact', 'retention'] as const).map((type) => (
        <Button key={type} onClick={() => act({ type, topic })}>
          {text[type]}
        </Button>
      ))}
      <Button onClick={() => act({ type: 'expireFollowers' })}>{text.expireFollowers}</Button>
      <ActionForm
        title={text.elect}
        initial={{ unclean: false }}
        actionOf={({ unclean }) => ({ type: 'elect', topic, partition, unclean })}
      >
        {(bind) => (
          <>
            <p>{text.electHint}</p>
            <Checkbox {...bind('unclean')}>{text.unclean}</Checkbox>
          </>
        )}
      </ActionForm>
      <ActionForm title={text.reset} initial={{}} actionOf={() => ({ type: 'reset' })}>
        {() => <p>{text.resetHint}</p>}
      </ActionForm>
    </div>
  );
}
