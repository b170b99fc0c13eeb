/** The states of loaded data: loading, failed, stale and current. */

import type { ComponentChildren } from 'preact';
import type { ApiError, Resource } from '../api.ts';
import { plainWording } from '../errors/plain-wording.ts';
import { chineseErrorText, translate } from '../errors/translate.ts';
import { formatTime } from '../format.ts';
import { language } from '../language.ts';
import { common } from '../strings.ts';
import { GapNote, needsNote } from './gaps.tsx';
import { Card, EmptyState, Note } from './layout.tsx';
import { TableSource } from './table-export.tsx';

export function errorText({ status, hint, code, message: original }: ApiError): string {
  const message = plainWording(original);
  if (language === 'zh') return chineseErrorText({ message, hint, code }, common.failures[status] ?? '请求失败');
  const sentence = message.replace(/^(?!kts )./, (first) => first.toUpperCase()).replace(/\.$/, '');
  return `${sentence}${hint ? `; ${hint}` : ''}.`;
}

/** For a message of the server that is not the error of a request, such as a stored one. */
export function serverText(message: string): string {
  const plain = plainWording(message);
  return (language === 'zh' && translate(plain)) || plain;
}

function failureTitle({ status, code }: ApiError): string {
  return code === 'NO_ACTIVE_CONTROLLER' ? common.noController : (common.failures[status] ?? common.failed);
}

interface LoadedProps<Data> {
  readonly resource: Resource<Data>;
  /** The page shows the gaps of this resource elsewhere. */
  readonly hidesGaps?: boolean;
  readonly children: (data: Data) => ComponentChildren;
}

/**
 * Renders `children` once there is data, below a note on what the data lacks. After a failed refresh the data stays,
 * below a note with the cause.
 */
export function Loaded<Data>(props: LoadedProps<Data>) {
  const { data, gaps, error, loadedAtMs, url, reload } = props.resource;
  if (data !== undefined && error?.status !== 404) {
    return (
      <>
        {error && (
          <div role="alert">
            <Note tone="bad">
              {errorText(error)} <b>{common.stale(formatTime(loadedAtMs))}</b>
            </Note>
          </div>
        )}
        {!props.hidesGaps && <GapNote gaps={gaps.filter(needsNote)} />}
        <TableSource.Provider value={{ url, gaps, errorText }}>{props.children(data)}</TableSource.Provider>
      </>
    );
  }
  if (error === undefined) return <div class="card loading" role="status" aria-label={common.loading} />;
  return (
    <Card>
      <EmptyState title={failureTitle(error)}>
        <p role="alert">{errorText(error)}</p>
        <button type="button" class="button" onClick={reload}>
          {common.retry}
        </button>
      </EmptyState>
    </Card>
  );
}
