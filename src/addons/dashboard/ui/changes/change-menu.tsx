/** A menu of the changes that apply to the resource on the current page. */
import type { ComponentChildren } from 'preact';
import { useId, useRef, useState } from 'preact/hooks';
import { useAllowed } from '../session.ts';
import { CloseContext, type Requirement } from './change-dialog.tsx';
import { text } from './strings.ts';

interface MenuItem {
  readonly label: string;
  readonly dialog: ComponentChildren;
  readonly isDestructive?: boolean;
}

export function ChangeMenu({ items, permission = 'change', resource }: Requirement & { items: readonly MenuItem[] }) {
  const id = useId();
  const menu = useRef<HTMLDivElement>(null);
  const [openLabel, setOpenLabel] = useState<string>();
  if (!useAllowed(permission, resource)) return null;
  const place = ({ currentTarget }: { currentTarget: HTMLElement }) => {
    const { right, bottom } = currentTarget.getBoundingClientRect();
    menu.current?.style.setProperty('--anchor-right', `${right + scrollX}px`);
    menu.current?.style.setProperty('top', `${bottom + scrollY + 4}px`);
  };
  const open = (label: string) => {
    menu.current?.hidePopover();
    setOpenLabel(label);
  };
  return (
    <>
      <button type="button" class="button" popovertarget={id} onClick={place}>
        {text.manage} <span aria-hidden="true">▾</span>
      </button>
      <div ref={menu} id={id} popover="auto" class="change-menu">
        {items.map(({ label, isDestructive }) => (
          <button key={label} type="button" class={isDestructive ? 'destructive' : ''} onClick={() => open(label)}>
            {label}
          </button>
        ))}
      </div>
      <CloseContext.Provider value={() => setOpenLabel(undefined)}>
        {items.find(({ label }) => label === openLabel)?.dialog}
      </CloseContext.Provider>
    </>
  );
}
