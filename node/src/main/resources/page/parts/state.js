import {render} from './html.js';

/**
 * All that a page knows, in one place. Views are functions of it; only change() writes to it.
 */
export const state = /** @type {PageState} */ ({});

/** @type {(state: any) => unknown} */
let view = () => '';
let isWaiting = false;

/** Shows the state from now on. */
export function show(/** @type {typeof view} */ drawn) {
  view = drawn;
  draw();
}

/** Changes some of the state; all changes of one moment are drawn together. */
export function change(/** @type {{[Name in keyof PageState]?: PageState[Name] | null}} */ changes = {}) {
  Object.assign(state, changes);
  if (!isWaiting) {
    isWaiting = true;
    queueMicrotask(draw);
  }
}

function draw() {
  isWaiting = false;
  render(view(state), document.body);
  for (const dialog of document.querySelectorAll('dialog:not([open])')) {
    /** @type {HTMLDialogElement} */ (dialog).showModal();
  }
}
