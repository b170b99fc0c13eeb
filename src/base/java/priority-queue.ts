/**
 * Java's PriorityQueue. The heap layout determines the order of equal elements, and Kafka's assignments depend on that
 * order.
 */
export class JavaPriorityQueue<T> {
  readonly #compare: (a: T, b: T) => number;
  #heap: T[] = [];

  constructor(compare: (a: T, b: T) => number, elements: Iterable<T> = []) {
    this.#compare = compare;
    for (const element of elements) this.add(element);
  }

  /** In heap order, so the smallest element is first. */
  get elements(): readonly T[] {
    return this.#heap;
  }

  add(element: T): void {
    const heap = this.#heap;
    let at = heap.length;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (this.#compare(element, heap[parent] as T) >= 0) break;
      heap[at] = heap[parent] as T;
      at = parent;
    }
    heap[at] = element;
  }

  poll(): T | undefined {
    const heap = this.#heap;
    const first = heap[0];
    const last = heap.pop();
    if (last !== undefined && heap.length > 0) this.#sink(0, last);
    return first;
  }

  removeIf(test: (element: T) => boolean): void {
    this.#heap = this.#heap.filter((element) => !test(element));
    for (let at = (this.#heap.length >> 1) - 1; at >= 0; at--) this.#sink(at, this.#heap[at] as T);
  }

  #sink(start: number, element: T): void {
    const heap = this.#heap;
    let at = start;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= heap.length) break;
      const right = heap[child + 1];
      if (right !== undefined && this.#compare(heap[child] as T, right) > 0) child++;
      if (this.#compare(element, heap[child] as T) <= 0) break;
      heap[at] = heap[child] as T;
      at = child;
    }
    heap[at] = element;
  }
}
