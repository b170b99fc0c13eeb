/** A node's faults: the tags that show them, and the buttons that cause and end them. */
import type { VNode } from 'preact';
import { Tag } from '../../../dashboard/ui/components/layout.tsx';
import type { LabNode } from '../../action-types.ts';
import { act } from '../connection.ts';
import { Button } from '../controls.tsx';
import { text } from './strings.ts';

export function FaultTags({ node }: { node: LabNode | undefined }): VNode {
  return (
    <>
      {node?.isRunning === false && <Tag tone="bad">{text.down}</Tag>}
      {node?.isCutOff && <Tag tone="bad">{text.cutOff}</Tag>}
      {node?.isPaused && <Tag tone="warn">{text.paused}</Tag>}
    </>
  );
}

export function FaultButtons({
  node,
  canPause = false,
}: {
  node: LabNode | undefined;
  canPause?: boolean;
}): VNode | null {
  if (node === undefined) return null;
  const button = (type: keyof typeof text.faults) => (
    <Button label={`${text.faults[type]} ${text[node.role](node.id)}`} onClick={() => act({ type, node: node.id })}>
      {text.faults[type]}
    </Button>
  );
  return (
    <div class="faults small">
      {button(node.isRunning ? 'kill' : 'start')}
      {(node.isRunning || node.isCutOff) && button(node.isCutOff ? 'heal' : 'cutOff')}
      {((node.isRunning && canPause) || node.isPaused) && button(node.isPaused ? 'resume' : 'pause')}
    </div>
  );
}
