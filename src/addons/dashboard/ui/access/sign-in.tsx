/** The sign-in page. It is shown at the URL that the visitor asked for, and signing in reloads that URL. */
import './access.css';
import type { ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { ApiError, fieldError, send, useData } from '../api.ts';
import { Field } from '../components/dialog.tsx';
import { Note } from '../components/layout.tsx';
import { errorText, Loaded } from '../components/loaded.tsx';
import { switchLanguage } from '../language.ts';
import { useRequest } from '../pages/alerts/form.tsx';
import { currentQuery, hrefWith, pathSegments } from '../router.ts';
import { storeSessionKey } from '../session-key.ts';
import { common } from '../strings.ts';
import { switchTheme } from '../theme.ts';
import { text } from './strings.ts';

const SSO_STORAGE_NAME = 'kts-sso';

/** Completes a sign-in that arrives in the URL: the printed link, or the return from the OIDC provider. */
export async function signInFromUrl(): Promise<void> {
  const { token } = currentQuery();
  if (pathSegments()[0] === 'sso') {
    const query = location.search;
    const { attempt = '', returnTo = document.baseURI } = JSON.parse(sessionStorage.getItem(SSO_STORAGE_NAME) ?? '{}');
    sessionStorage.removeItem(SSO_STORAGE_NAME);
    history.replaceState(null, '', returnTo);
    storeSessionKey((await send('post', '/sign-in/sso/finish', {}, { attempt, query })).key);
  } else if (token !== undefined) {
    history.replaceState(null, '', hrefWith({ token: undefined }));
    storeSessionKey((await send('post', '/sign-in/link', {}, { token })).key);
  }
}

async function startSso(): Promise<void> {
  const { url, attempt } = await send('post', '/sign-in/sso/start', {});
  sessionStorage.setItem(SSO_STORAGE_NAME, JSON.stringify({ attempt, returnTo: location.href }));
  location.assign(url);
}

export function NewPasswordFields() {
  const input = {
    class: 'field',
    type: 'password',
    autocomplete: 'new-password',
    required: true,
    maxLength: 256,
  } as const;
  return (
    <>
      <Field label={text.newPassword} hint={text.passwordHint}>
        <input {...input} name="newPassword" minLength={8} />
      </Field>
      <Field label={text.repeatPassword}>
        <input {...input} name="repeated" />
      </Field>
    </>
  );
}

export function newPasswordOf(form: FormData): string {
  if (form.get('newPassword') !== form.get('repeated')) throw fieldError('repeated', text.passwordsDiffer);
  return String(form.get('newPassword'));
}

/** Shown if the initial password is used from another machine. */
function FirstPasswordHelp() {
  return (
    <div role="alert" class="first-password">
      <Note tone="warn">{text.firstPassword.why}</Note>
      <p>{text.firstPassword.how}</p>
      <pre>export KTS_UI_ADMIN_PASSWORD='…'</pre>
      <p class="dim">{text.firstPassword.other}</p>
    </div>
  );
}

function PasswordForm() {
  const { isBusy, run, failure, clearFailure } = useRequest();
  const [mustChange, setMustChange] = useState(false);
  const [needsFirstPassword, setNeedsFirstPassword] = useState(false);
  const element = useRef<HTMLFormElement>(null);
  useEffect(() => {
    element.current?.querySelector<HTMLElement>(mustChange ? '[name=newPassword]' : 'input')?.focus();
  }, [mustChange]);
  const signIn = async (form: FormData) => {
    const username = String(form.get('username'));
    const password = String(form.get('password'));
    const body = { username, password, ...(mustChange && { newPassword: newPasswordOf(form) }) };
    setNeedsFirstPassword(false);
    const { key } = await send('post', '/sign-in/password', {}, body).catch((error: ApiError) => {
      if (error.code === 'INITIAL_PASSWORD_NOT_LOCAL') return { key: undefined };
      throw error.status === 401 ? new ApiError(401, { error: text.wrongPassword }) : error;
    });
    if (key === undefined) return setNeedsFirstPassword(true);
    if (key === null) return setMustChange(true);
    storeSessionKey(key);
    location.reload();
  };
  const onSubmit = (event: Event) => {
    event.preventDefault();
    run(() => signIn(new FormData(element.current as HTMLFormElement)));
  };
  return (
    <form ref={element} onSubmit={onSubmit} onInput={clearFailure}>
      <Field label={text.username}>
        <input
          class="field"
          name="username"
          autocomplete="username"
          autocapitalize="none"
          required
          readOnly={mustChange}
        />
      </Field>
      <div hidden={mustChange}>
        <Field label={text.password}>
          <input class="field" name="password" type="password" autocomplete="current-password" required />
        </Field>
      </div>
      {mustChange && (
        <>
          <div role="status">
            <Note tone="plain">{text.mustChange}</Note>
          </div>
          <NewPasswordFields />
        </>
      )}
      {needsFirstPassword && <FirstPasswordHelp />}
      {failure}
      <button type="submit" class="button primary" disabled={isBusy}>
        {mustChange ? text.saveAndSignIn : text.signIn}
      </button>
    </form>
  );
}

function SsoButton({ isPrimary }: { isPrimary: boolean }) {
  const { isBusy, run, failure } = useRequest();
  return (
    <>
      <button
        type="button"
        class={isPrimary ? 'button primary' : 'button'}
        disabled={isBusy}
        onClick={() => run(startSso)}
      >
        {text.signInWithSso}
      </button>
      {failure}
    </>
  );
}

/** The frame of the pages that are shown without a cluster. */
export function Gate({ title, children }: { title: string; children: ComponentChildren }) {
  useEffect(() => {
    document.title = `${title} · kts`;
  }, [title]);
  return (
    <main class="gate">
      <div class="card">
        <h1>
          <img src={document.querySelector<HTMLLinkElement>('link[rel=icon]')?.href} alt="" width={26} height={26} />
          {title}
        </h1>
        {children}
      </div>
      <div class="preferences">
        <button type="button" class="link dim" onClick={switchLanguage}>
          {common.otherLanguage}
        </button>
        <button type="button" class="link dim" onClick={switchTheme}>
          {common.theme}
        </button>
      </div>
    </main>
  );
}

export function SignInPage({ error, hasExpired }: { error: ApiError | undefined; hasExpired: boolean }) {
  const resource = useData('/sign-in', {}, { refreshMs: 0 });
  const methods = resource.data?.methods;
  if (methods?.length === 0) {
    return (
      <Gate title={text.needsLink}>
        <p class="dim">{text.needsLinkHint}</p>
      </Gate>
    );
  }
  return (
    <Gate title={text.signInTitle}>
      {(error || hasExpired) && (
        <div role="alert">
          <Note tone={error ? 'bad' : 'warn'}>{error ? errorText(error) : text.expired}</Note>
        </div>
      )}
      <Loaded resource={resource}>
        {({ methods }) => (
          <>
            {methods.includes('password') && <PasswordForm />}
            {methods.includes('sso') && <SsoButton isPrimary={methods.length === 1} />}
          </>
        )}
      </Loaded>
    </Gate>
  );
}
