/** The lab's page: the lesson panel, one of four views, free play and the timeline. */
import '../../dashboard/ui/styles/base.css';
import '../../dashboard/ui/styles/components.css';
import './lab.css';
import './views/views.css';
import { render } from 'preact';
import { showConstraintNotes } from '../../dashboard/ui/components/constraint-note.ts';
import { Note } from '../../dashboard/ui/components/layout.tsx';
import { locale } from '../../dashboard/ui/language.ts';
import { Clients, Command, Timeline } from './activity.tsx';
import { type Connection, connect, type Snapshot, select } from './connection.ts';
import { Picker } from './controls.tsx';
import { LessonPanel } from './lesson-panel.tsx';
import { Consumers } from './play/consumers.tsx';
import { Producer } from './play/producer.tsx';
import { Tools } from './play/tools.tsx';
import { VIEWS } from './selection.ts';
import { text } from './strings.ts';
import { Files } from './views/files.tsx';
import { Groups } from './views/groups.tsx';
import { MetadataLog, Quorum } from './views/quorum.tsx';
import { Replicas } from './views/replicas.tsx';

const COMPONENTS = { replicas: Replicas, files: Files, groups: Groups, quorum: Quorum };

function Subject({ state: { overview }, selection }: Snapshot) {
  const { view, group, partitionCount } = selection;
  if (view === 'groups' && group !== undefined) {
    return (
      <Picker label={text.group} value={group} values={overview.groups.items} onChange={(group) => select({ group })} />
    );
  }
  if (view === 'groups' || view === 'quorum' || partitionCount === 0) return <h2>{text.views[view]}</h2>;
  return (
    <>
      <Picker
        label={text.topic}
        value={selection.topic}
        values={overview.topics.items.map(({ name }) => name)}
        onChange={(topic) => select({ topic, partition: 0, node: undefined })}
      />
      <span class="dim">/</span>
      <Picker
        label={text.partition}
        value={selection.partition}
        values={[...Array(partitionCount).keys()]}
        labelOf={text.partitionNumber}
        onChange={(partition) => select({ partition, node: undefined })}
      />
    </>
  );
}

function App({ snapshot, readError, commandError, pendingCommands }: Connection) {
  if (snapshot === undefined) return <Note tone="bad">{readError}</Note>;
  const { state, selection } = snapshot;
  const View = COMPONENTS[selection.view];
  const isBusy = readError === undefined && (state.isBusy || pendingCommands > 0);
  return (
    <div class="lab">
      <LessonPanel state={state} isBusy={isBusy} />
      <main aria-busy={isBusy}>
        <header class="row">
          <div class="row grow subject">
            <Subject {...snapshot} />
          </div>
          {isBusy && <span class="dim">{text.working}</span>}
          <nav class="row" aria-label={text.view}>
            {VIEWS.map((view) => (
              <button
                key={view}
                type="button"
                class={view === selection.view ? 'button primary' : 'button'}
                aria-pressed={view === selection.view}
                onClick={() => select({ view, node: undefined })}
              >
                {text.views[view]}
              </button>
            ))}
          </nav>
        </header>
        <div class="view">
          <View {...snapshot} />
        </div>
        <div class="columns">
          <div class="play">
            {selection.view === 'quorum' ? (
              <MetadataLog {...snapshot} />
            ) : (
              <>
                <Consumers {...snapshot} />
                <Producer {...snapshot} />
              </>
            )}
            <Tools {...snapshot} />
          </div>
          <Timeline {...snapshot} />
        </div>
        <Clients {...snapshot} />
        <footer>
          <div role="alert">
            {(readError ?? commandError) && (
              <Note tone="bad">
                <b>{readError ? text.outdated : text.failed}</b> {readError ?? commandError}
              </Note>
            )}
          </div>
          {state.actions[0] && <Command {...state.actions[0]} />}
        </footer>
      </main>
    </div>
  );
}

document.documentElement.lang = locale;
document.title = 'kts lab';
showConstraintNotes();
connect((connection) => render(<App {...connection} />, document.getElementById('app') as HTMLElement));
