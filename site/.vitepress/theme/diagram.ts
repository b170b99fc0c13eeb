/** Draws a Mermaid block in the browser. Only pages with a diagram load Mermaid, which the site itself serves. */
import mermaidUrl from '@mermaid-js/tiny?url';
import { useData } from 'vitepress';
import { defineComponent, h, onMounted, ref, watch } from 'vue';

interface Mermaid {
  initialize(config: object): void;
  render(id: string, source: string): Promise<{ svg: string }>;
}

let loading: Promise<Mermaid> | undefined;
let renderCount = 0;

function loadMermaid(): Promise<Mermaid> {
  loading ??= new Promise((resolve, reject) => {
    const script = document.createElement('script');
    script.src = mermaidUrl;
    script.onload = () => resolve(Reflect.get(globalThis, 'mermaid'));
    script.onerror = () => reject(new Error(`cannot load ${mermaidUrl}`));
    document.head.append(script);
  });
  return loading;
}

/** Shows the diagram's source until it is drawn, and if it cannot be drawn. */
export const Diagram = defineComponent({
  props: { source: { type: String, required: true } },
  setup(props) {
    const { isDark } = useData();
    const svg = ref<string>();
    const draw = async () => {
      const mermaid = await loadMermaid();
      mermaid.initialize({
        startOnLoad: false,
        suppressErrorRendering: true,
        theme: isDark.value ? 'dark' : 'neutral',
      });
      svg.value = (await mermaid.render(`diagram-${renderCount++}`, props.source)).svg;
    };
    onMounted(draw);
    watch(isDark, draw);
    return () =>
      svg.value ? h('div', { class: 'diagram', innerHTML: svg.value }) : h('pre', { class: 'diagram' }, props.source);
  },
});
