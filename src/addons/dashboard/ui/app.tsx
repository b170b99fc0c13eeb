/** The entry point of the browser code: loads the session, and shows the page that the URL names. */
import './styles/base.css';
import './styles/components.css';
import './styles/pages.css';
import { type ComponentChildren, render } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Gate, SignInPage, signInFromUrl } from './access/sign-in.tsx';
import { text as accessText } from './access/strings.ts';
import { UserMenu } from './access/user-menu.tsx';
import { type ApiError, SESSION_ENDED, useData } from './api.ts';
import { showConstraintNotes } from './components/constraint-note.ts';
import { Card, EmptyState, PageHeader } from './components/layout.tsx';
import { Loaded } from './components/loaded.tsx';
import { PAGES } from './features.ts';
import { locale } from './language.ts';
import { Palette } from './palette.tsx';
import { href, navigate, pathSegments, useNavigation } from './router.ts';
import { type Session, SessionContext, useSession } from './session.ts';
import { Sidebar } from './sidebar.tsx';
import { common } from './strings.ts';

function CurrentPage({ segments }: { segments: readonly string[] }) {
  const session = useSession();
  for (const { path, component: Page, isVisible } of PAGES) {
    const parts = path.split('/').filter(Boolean);
    const isMatch = parts.every((part, index) => part === ':name' || part === segments[index]);
    if (!isMatch || parts.length !== segments.length) continue;
    if (isVisible?.(session) === false) return <NoPage status={403} reason={common.forbiddenPage} />;
    return <Page name={segments[parts.indexOf(':name')] ?? ''} />;
  }
  return <NoPage status={404} reason={common.noPage} />;
}

function NoPage({ status, reason }: { status: number; reason: string }) {
  return (
    <>
      <PageHeader title={common.failures[status] as string} />
      <Card>
        <EmptyState title={reason}>
          <a href={href([])}>{common.toOverview}</a>
        </EmptyState>
      </Card>
    </>
  );
}

/** Reloads the page when the roles change, which also drops the data that the user may no longer see. */
function SessionProvider({ session, children }: { session: Session; children: ComponentChildren }) {
  const { roles } = useData('/session').data ?? session;
  const [loadedRoles] = useState(() => JSON.stringify(session.roles));
  useEffect(() => {
    if (JSON.stringify(roles) !== loadedRoles) location.reload();
  }, [roles]);
  return <SessionContext.Provider value={session}>{children}</SessionContext.Provider>;
}

function App({ signInError }: { signInError: ApiError | undefined }) {
  useNavigation();
  const resource = useData('/session', {}, { refreshMs: 0 });
  const session = resource.data;
  // A request can fail with the old session while a password change replaces it, so the server is asked again.
  useEffect(() => {
    if (session === undefined || resource.error?.status === 401) return;
    addEventListener(SESSION_ENDED, resource.reload, { once: true });
    return () => removeEventListener(SESSION_ENDED, resource.reload);
  }, [session, resource.error]);
  if (resource.error?.status === 401) return <SignInPage error={signInError} hasExpired={session !== undefined} />;
  if (session === undefined) {
    return (
      <main>
        <Loaded resource={resource}>{() => null}</Loaded>
      </main>
    );
  }
  if (session.clusters.length === 0) {
    return (
      <SessionProvider session={session}>
        <Gate title={accessText.noClusters}>
          <p class="dim">{accessText.noClustersHint}</p>
          <UserMenu />
        </Gate>
      </SessionProvider>
    );
  }
  if (pathSegments()[0] !== 'clusters' || pathSegments().length < 2) {
    navigate(`${href(pathSegments(), {}, session.clusters[0]?.name)}${location.search}`, { replace: true });
  }
  const segments = pathSegments().slice(2);
  const isWallDisplay = segments[0] === 'tv';
  return (
    <SessionProvider session={session}>
      <div class={isWallDisplay ? 'wall' : 'frame'}>
        {isWallDisplay ? <Palette hasButton={false} /> : <Sidebar section={segments[0] ?? ''} />}
        <main key={location.pathname}>
          <CurrentPage segments={segments} />
        </main>
      </div>
    </SessionProvider>
  );
}

document.documentElement.lang = locale;
showConstraintNotes();
const start = (error?: ApiError) => render(<App signInError={error} />, document.getElementById('app') as HTMLElement);
signInFromUrl().then(() => start(), start);
