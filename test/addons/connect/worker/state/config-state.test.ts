import { describe, expect, it } from 'vitest';
import { ConfigState, configRecords } from '../../../../../src/addons/connect/worker/state/config-state.ts';
import type { StateRecord } from '../../../../../src/addons/connect/worker/state/state-log.ts';

const { connector, tasks, target, removal, taskCount, restart } = configRecords;
const NAME = 'task-a-1';

function replayed(...records: StateRecord[]): ConfigState {
  const state = new ConfigState();
  for (const [key, value] of records) state.replay(key, value);
  return state;
}

describe('the config topic', () => {
  it("has the keys and values of Java's worker", () => {
    expect([
      connector('n', { a: '1' }),
      ...tasks('n', [{ b: '2' }]),
      target('n', 'STOPPED'),
      taskCount('n', 1),
    ]).toEqual([
      ['connector-n', { properties: { a: '1' } }],
      ['task-n-0', { properties: { b: '2' } }],
      ['commit-n', { tasks: 1 }],
      ['target-state-n', { state: 'PAUSED', 'state.v2': 'STOPPED' }],
      ['tasks-fencing-n', { 'task-count': 1 }],
    ]);
  });

  it('applies task configs only at their commit', () => {
    const uncommitted = tasks(NAME, [{ v: 'new' }, { v: 'new' }]).slice(0, -1);
    const state = replayed(connector(NAME, {}), ...tasks(NAME, [{ v: 'old' }]), ...uncommitted);
    expect(state.taskConfigs(NAME)).toEqual([{ v: 'old' }]);
    state.replay(`commit-${NAME}`, { tasks: 2 });
    expect(state.taskConfigs(NAME)).toEqual([{ v: 'new' }, { v: 'new' }]);
  });

  it('has no tasks if compaction has left a commit incomplete or in front of its connector', () => {
    expect(replayed(connector('n', {}), ...tasks('n', [{}, {}]).slice(1)).taskConfigs('n')).toEqual([]);
    expect(replayed(...tasks('n', [{}]), connector('n', {})).taskConfigs('n')).toEqual([]);
    expect(replayed(connector('n', {}), ['commit-n', { tasks: 2 ** 31 }]).taskConfigs('n')).toEqual([]);
  });

  it('reads an initial state, the state of an old worker, and the removal of both', () => {
    expect(replayed(target('n', 'STOPPED'), connector('n', {})).target('n')).toBe('STOPPED');
    expect(replayed(connector('n', {}), ['target-state-n', { state: 'PAUSED' }]).target('n')).toBe('PAUSED');
    const state = replayed(
      connector('n', {}),
      ...tasks('n', [{}]),
      target('n', 'PAUSED'),
      ...removal('n'),
      connector('n', {}),
    );
    expect([state.target('n'), state.taskConfigs('n')]).toEqual(['STARTED', []]);
  });

  it('needs fencing after each commit, and remembers the task count of a deleted connector', () => {
    const first = [connector('n', {}), ...tasks('n', [{}, {}]), taskCount('n', 2)];
    expect(replayed(...first).connectors.get('n')?.needsFencing).toBe(false);
    expect(replayed(...first, ...tasks('n', [{}])).connectors.get('n')?.needsFencing).toBe(true);
    expect(replayed(...first, ...removal('n')).fencedCount('n')).toBe(2);
  });

  it('returns restart requests, ignores other keys, and rejects invalid values', () => {
    const state = new ConfigState();
    const request = { connector: 'n', includeTasks: true, onlyFailed: false, task: 3 };
    expect(state.replay(...restart(request))).toEqual(request);
    expect(state.replay('session-key', { key: 'x' })).toBeUndefined();
    expect(() => state.replay('connector-n', [])).toThrow('no properties');
    expect(() => state.replay('commit-n', { tasks: -1 })).toThrow('not a count');
    expect(() => state.replay('target-state-n', { state: 'GONE' })).toThrow('unknown');
  });
});
