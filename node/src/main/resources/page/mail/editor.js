import {html} from '../parts/html.js';
import {begin} from '../parts/dialog.js';
import {iconButton} from '../parts/icons.js';
import {state} from '../parts/state.js';
import {attach} from './attach.js';
import {edit, send, signatureHtml} from './draft.js';
import {signatureOf} from './identities.js';
import {imageUrl} from './images.js';
import {FRAME, SANDBOX} from './letter.js';
import {hasColours} from './sanitize.js';
import {textOf} from './text.js';
import {t} from './texts.js';

/** The field in which a letter is written: it stands in the same frame as those that are read, since it may quote them. */
const page = () => /** @type {HTMLIFrameElement | null} */ (document.querySelector('.editor'))?.contentDocument;

const STYLE = `
  :root { color-scheme: light dark; }
  html, body { height: 100%; }
  body { margin: 0; padding: .9rem 1.1rem; box-sizing: border-box; font: 15px/1.55 system-ui, "Segoe UI", "Noto Sans", sans-serif; overflow-wrap: anywhere; outline: 0; }
  img { max-width: 100%; }
  blockquote { margin: .4em 0; padding-inline-start: .9em; border-inline-start: 2px solid #8886; opacity: .8; }`;

export const editorView = (/** @type {import('./draft.js').Letter} */ letter) => html`
  <iframe class="editor" title=${t('letter')} sandbox=${SANDBOX} src=${FRAME} @load=${() => fill(letter)}></iframe>`;

function fill(/** @type {import('./draft.js').Letter} */ letter) {
  const field = page();
  if (!field) {
    return;
  }
  const style = field.createElement('style');
  // Quoted text with colours of its own is only legible on white.
  style.textContent = hasColours(letter.html) ? `${STYLE} :root { color-scheme: light; background: #fff; }` : STYLE;
  field.head.append(style);
  const {body} = field;
  body.innerHTML = letter.html;
  body.contentEditable = 'true';
  body.dir = 'auto';
  body.setAttribute('role', 'textbox');
  body.setAttribute('aria-multiline', 'true');
  body.setAttribute('aria-label', t('letter'));
  letter.text = textOf(body);
  showPictures(body, letter.files);
  body.addEventListener('input', changed);
  body.addEventListener('paste', pasted);
  body.addEventListener('drop', dropped);
  body.addEventListener('keydown', (event) => {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      send();
    }
  });
  field.defaultView?.addEventListener('focus', () => body.focus());
  if (document.activeElement?.matches('.editor')) {
    body.focus();
  }
}

/** Pictures of the letter have a name in it (RFC 2392) and their bytes on the server. */
function showPictures(/** @type {HTMLElement} */ body, /** @type {any[]} */ files) {
  for (const image of body.querySelectorAll('img')) {
    const cid = /^cid:(.*)/.exec(image.getAttribute('src') ?? '')?.[1];
    const file = files.find((each) => each.cid === cid);
    if (cid && file) {
      image.dataset.cid = cid;
      imageUrl(file).then((url) => (image.src = url), () => {});
    }
  }
}

function changed() {
  const body = /** @type {HTMLElement} */ (page()?.body);
  const copy = /** @type {HTMLElement} */ (body.cloneNode(true));
  for (const image of copy.querySelectorAll('img')) {
    if (image.dataset.cid) {
      image.setAttribute('src', `cid:${image.dataset.cid}`);
      delete image.dataset.cid;
    }
  }
  edit({html: copy.innerHTML, text: textOf(body)});
}

/** Changes the sender, and with it the signature, unless the user has edited that. */
export function changeSender(/** @type {import('./senders.js').Sender} */ sender) {
  const field = page();
  const [before, after] = [state.letter, sender].map((each) => {
    const holder = field?.createElement('div');
    holder?.insertAdjacentHTML('afterbegin', signatureHtml(signatureOf(each)));
    return holder?.firstElementChild;
  });
  edit({from: undefined, ...sender});
  if (!field?.body.isContentEditable) {
    return;
  }
  const block = [...field.querySelectorAll('.signature:not(blockquote *)')].find((each) => each.textContent === before?.textContent);
  if (block) {
    block.replaceWith(after ?? '');
  } else if (after && !before) {
    const quote = field.querySelector('.quote-start');
    quote ? quote.before(after) : field.body.append(after);
  }
  changed();
}

function pasted(/** @type {ClipboardEvent} */ event) {
  take(event, event.clipboardData);
}

function dropped(/** @type {DragEvent} */ event) {
  take(event, event.dataTransfer);
}

/** Files become attachments; pictures stand where they were put. */
async function take(/** @type {Event} */ event, /** @type {DataTransfer | null} */ data) {
  const files = [...(data?.files ?? [])];
  if (!files.length) {
    return;
  }
  event.preventDefault();
  event.stopPropagation();
  for (const file of files) {
    const isPicture = /^image\/(png|jpeg|gif|webp)$/.test(file.type);
    const done = await attach(file, isPicture);
    const field = page();
    if (done && isPicture && field) {
      const image = field.createElement('img');
      image.alt = file.name;
      image.dataset.cid = /** @type {any} */ (done).cid;
      image.src = URL.createObjectURL(file);
      const choice = field.getSelection();
      choice?.rangeCount ? choice.getRangeAt(0).insertNode(image) : field.body.append(image);
      changed();
    }
  }
}

/** Formats what is chosen, or what is written next. */
function format(/** @type {string} */ command, value = '') {
  const field = page();
  field?.body.focus();
  field?.execCommand(command, false, value);
}

const link = () => begin({
  title: t('link'),
  button: t('insert'),
  fields: [{name: 'url', label: t('linkTo'), type: 'url', value: 'https://'}],
  run: async ({url}) => {
    const field = page();
    const isEmpty = field?.getSelection()?.isCollapsed;
    isEmpty ? format('insertText', url) : format('createLink', url);
  },
});

/** What letters look like, for who wants more than words. */
export const formatView = () => html`
  ${iconButton('bold', `${t('bold')} (Ctrl+B)`, () => format('bold'))}
  ${iconButton('italic', `${t('italic')} (Ctrl+I)`, () => format('italic'))}
  ${iconButton('list', t('bullets'), () => format('insertUnorderedList'))}
  ${iconButton('quote', t('quote'), () => format('formatBlock', 'blockquote'))}
  ${iconButton('link', t('link'), link)}`;
