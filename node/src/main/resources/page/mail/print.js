// Printing. mail.css hides everything but the conversation; what CSS cannot do is done here.
import {fit} from './letter.js';

/** The folded quotes and header details that were opened for printing. @type {HTMLDetailsElement[]} */
let unfolded = [];

/** Prepares messages whenever the browser prints, also from its own menu. */
export function preparePrinting() {
  addEventListener('beforeprint', () => layOut(true));
  addEventListener('afterprint', () => layOut(false));
  addEventListener('keydown', (event) => {
    const open = document.querySelectorAll('.mail:not(.closed)');
    if (event.key === 'p' && (event.ctrlKey || event.metaKey) && open.length === 1 && document.querySelectorAll('.mail').length === 1) {
      event.preventDefault();
      printOnly(open[0]);
    }
  });
}

/** Prints one message of the conversation. */
export function printOnly(/** @type {Element} */ article) {
  const frame = /** @type {HTMLIFrameElement | null} */ (article.querySelector('.body > .frame:only-child > .letter'));
  if (frame?.contentWindow && !article.querySelector('.invitation')) {
    printFrame(frame.contentWindow, article);
  } else {
    article.classList.add('print-only');
    print();
  }
}

/**
 * Browsers break pages between lines only in the document that they print; a frame within it is cut anywhere. So a message
 * that is one HTML part prints its own frame, with a copy of the header.
 * @param {Window} view
 * @param {Element} article
 */
function printFrame(view, article) {
  const page = view.document;
  const textsOf = (/** @type {string} */ selector) => [...article.querySelectorAll(selector)].map((each) => each.textContent);
  const fields = [...article.querySelectorAll('.people dt')].filter((name) => name.textContent).map((name) => {
    const value = name.nextElementSibling;
    return `${name.textContent}: ${[...(value?.querySelectorAll('bdi') ?? [])].map((each) => each.textContent).join(', ') || value?.textContent}`;
  });
  const header = page.createElement('div');
  header.dir = document.dir;
  header.style.cssText = 'all: initial !important; display: block !important';
  const subject = Object.assign(page.createElement('h2'), {textContent: document.querySelector('.conversation > h1')?.textContent});
  const lines = Object.assign(page.createElement('div'), {textContent: [...fields, textsOf('.attached bdi').join(', ')].join('\n').trim()});
  const box = page.createElement('div');
  box.style.cssText = 'font: 14px/1.5 system-ui, sans-serif; white-space: pre-wrap; padding-bottom: 1em; margin-bottom: 1em; border-bottom: 1px solid #999';
  box.append(subject, lines);
  // The shadow root keeps the message's style sheets out.
  header.attachShadow({mode: 'open'}).append(box);
  const folded = [...page.querySelectorAll('details')].filter((each) => !each.open);
  const setPrinting = (/** @type {boolean} */ isOn) => {
    folded.forEach((each) => (each.open = isOn));
    ['printed', 'alone'].forEach((name) => page.documentElement.classList.toggle(name, isOn));
    isOn ? page.body.before(header) : header.remove();
  };
  page.body.style.zoom = '';
  setPrinting(true);
  view.addEventListener('afterprint', () => {
    setPrinting(false);
    fit(/** @type {HTMLIFrameElement} */ (view.frameElement));
  }, {once: true});
  view.print();
}

/** A frame does not grow with its content, so it is measured again at the width of paper, with its quotes unfolded. */
function layOut(/** @type {boolean} */ isPrinting) {
  const frames = /** @type {HTMLIFrameElement[]} */ ([...document.querySelectorAll('.letter')]);
  const pages = frames.flatMap((frame) => frame.contentDocument ?? []);
  if (isPrinting) {
    const folded = [...document.querySelectorAll('details.quoted, details.people'), ...pages.flatMap((page) => [...page.querySelectorAll('details')])];
    unfolded.push(.../** @type {HTMLDetailsElement[]} */ (folded).filter((each) => !each.open));
  }
  unfolded.forEach((each) => (each.open = isPrinting));
  [document, ...pages].forEach((page) => page.documentElement.classList.toggle('printed', isPrinting));
  frames.forEach(fit);
  if (!isPrinting) {
    unfolded = [];
    document.querySelector('.print-only')?.classList.remove('print-only');
  }
}
