/** The entry point of the browser code: loads the session, and shows the page that the URL names. */
import './styles/base.css';
import './styles/components.css';
import './styles/pages.css';
import { render } from 'preact';
import { useData } from './api.ts';
import { Card, EmptyState, PageHeader } from './components/layout.tsx';
import { Loaded } from './components/loaded.tsx';
import { PAGES } from './features.ts';
import { locale } from './language.ts';
import { href, navigate, pathSegments, useNavigation } from './router.ts';
import { SessionContext } from './session.ts';
import { Sidebar } from './sidebar.tsx';
import { common } from './strings.ts';

function CurrentPage({ segments }: { segments: readonly string[] }) {
  for (const { path, component: Page } of PAGES) {
    const parts = path.split('/').filter(Boolean);
    const isMatch = parts.every((part, index) => part === ':name' || part === segments[index]);
    if (isMatch && parts.length === segments.length) return <Page name={segments[parts.indexOf(':name')] ?? ''} />;
  }
  return (
    <>
      <PageHeader title={common.failures[404] as string} />
      <Card>
        <EmptyState title={common.noPage}>
          <a href={href([])}>{common.toOverview}</a>
        </EmptyState>
      </Card>
    </>
  );
}

function App() {
  useNavigation();
  const resource = useData('/session', {}, { refreshMs: 0 });
  const session = resource.data;
  if (session === undefined) {
    return (
      <main>
        <Loaded resource={resource}>{() => null}</Loaded>
      </main>
    );
  }
  if (pathSegments()[0] !== 'clusters' || pathSegments().length < 2) {
    navigate(`${href(pathSegments(), {}, session.clusters[0]?.name)}${location.search}`, { replace: true });
  }
  const segments = pathSegments().slice(2);
  const isWallDisplay = segments[0] === 'tv';
  return (
    <SessionContext.Provider value={session}>
      <div class={isWallDisplay ? 'wall' : 'frame'}>
        {!isWallDisplay && <Sidebar section={segments[0] ?? ''} />}
        <main key={location.pathname}>
          <CurrentPage segments={segments} />
        </main>
      </div>
    </SessionContext.Provider>
  );
}

document.documentElement.lang = locale;
render(<App />, document.getElementById('app') as HTMLElement);
