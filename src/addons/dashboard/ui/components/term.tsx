/** A Kafka term with a one-sentence explanation, shown on hover, focus or tap. */
import { useId, useRef } from 'preact/hooks';

const WIDTH_PX = 280;

export function Term({ term: [name, explanation] }: { term: readonly string[] }) {
  const id = useId();
  const tip = useRef<HTMLSpanElement>(null);
  // The tooltip has a fixed position, so that a scrolling table does not clip it.
  const place = ({ currentTarget }: { currentTarget: HTMLElement }) => {
    const { left, bottom } = currentTarget.getBoundingClientRect();
    tip.current?.style.setProperty('left', `${Math.max(8, Math.min(left, innerWidth - WIDTH_PX - 8))}px`);
    tip.current?.style.setProperty('top', `${bottom + 6}px`);
  };
  return (
    <>
      <button type="button" class="term" aria-describedby={id} onMouseEnter={place} onFocus={place}>
        {name}
      </button>
      <span ref={tip} id={id} role="tooltip">
        {explanation}
      </span>
    </>
  );
}
