/** The routes of `api-types.ts`. Changes run one at a time, and the state can be read meanwhile. */
import { serially } from '../../../base/serially.ts';
import { stateError } from '../../testing/errors.ts';
import { commandOf } from '../actions/commands.ts';
import type { LabState, StateQuery } from '../api-types.ts';
import type { Lab } from '../lab.ts';
import { LESSON_SUMMARIES } from '../lessons/catalog.ts';
import { LessonRunner } from '../lessons/runner.ts';
import { parseAction, parseLessonCommand, parseStateQuery } from './inputs.ts';

const MAX_QUEUED = 32;

/** `url` is the address at which the request has reached the lab. */
export type Route = (body: unknown, url: string) => Promise<object>;

export function routesOf(lab: Lab): ReadonlyMap<string, Route> {
  const runner = new LessonRunner(lab);
  const inTurn = serially();
  let queued = 0;

  async function change(work: () => Promise<void>): Promise<object> {
    if (queued >= MAX_QUEUED) throw stateError(`${queued} actions are waiting; try again when they have finished`);
    queued++;
    await inTurn(work).finally(() => queued--);
    return {};
  }

  async function state({ logs = [], replicas, files, group, quorum }: StateQuery, url: string): Promise<LabState> {
    while (lab.resetting !== null) await lab.resetting;
    const { inspector } = lab;
    return {
      bootstrapServers: lab.cluster.bootstrapServers,
      isBusy: queued > 0,
      nodes: lab.nodes,
      overview: inspector.overview(),
      logs: logs.flatMap((query) => inspector.replicas(query) ?? []),
      replicas: replicas ? inspector.replicas(replicas) : null,
      files: files ? inspector.files(files) : null,
      group: group ? inspector.group(group.group, group.from) : null,
      quorum: quorum ? inspector.quorum(quorum) : null,
      producer: lab.producer,
      consumers: lab.consumers,
      actions: lab.history.map((entry) => ({ ...entry, command: commandOf(entry.action, lab.bootstrapServer, url) })),
      events: lab.timeline.events(),
      lessons: LESSON_SUMMARIES,
      lesson: runner.progress({ isIdle: queued === 0 }) ?? null,
    };
  }

  const act: Route = (body) => {
    const action = parseAction(body);
    // An action that fails may still have changed the cluster.
    return change(() => lab.act(action).finally(() => runner.noteAction(action)));
  };
  const teach: Route = (body) => {
    const command = parseLessonCommand(body);
    return change(() => runner.run(command));
  };
  return new Map<string, Route>([
    ['/api/state', (body, url) => state(parseStateQuery(body), url)],
    ['/api/action', act],
    ['/api/lesson', teach],
  ]);
}
