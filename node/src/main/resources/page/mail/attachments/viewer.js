// Shows attachments in a dialog. No sender's script runs in our origin: an image is only ever an <img>, text stays text, an
// attached message is sanitized and framed like any other, and a PDF gets a blob: URL whose type is fixed here, so that it
// can only reach the browser's own PDF viewer.
import {html, repeat} from '../../parts/html.js';
import {icon, iconButton} from '../../parts/icons.js';
import {change} from '../../parts/state.js';
import {allWritten, clean, wayOf} from '../addresses.js';
import {fileNameOf, previewOf, typeOf} from '../file-types.js';
import {imageUrl} from '../images.js';
import {downloadPath} from '../jmap.js';
import {parsedMail} from '../mails.js';
import {longTime, t} from '../texts.js';
import {bytesOf, textOf} from './download.js';

/**
 * @typedef {import('../file-types.js').Part} Part
 * @typedef {(mail: any) => unknown} BodyView
 *
 * @typedef {object} Level the attachments of one message
 * @property {Part[]} parts
 * @property {number} index of the one that is shown
 * @property {BodyView} bodyView
 * @property {(() => unknown)=} content undefined while it loads
 * @property {string=} url to be revoked
 */

const MAX_TEXT_BYTES = 500_000;

/** An attachment of an attached message opens on top of it. @type {Level[]} */
const levels = [];

/**
 * @param {Part[]} parts
 * @param {number} index
 * @param {BodyView} bodyView draws the body of an attached message
 */
export function openViewer(parts, index, bodyView) {
  /** @type {Level} */
  const level = {parts, index, bodyView};
  levels.push(level);
  change({sheet: viewerView});
  load(level);
}

function closeLevel() {
  URL.revokeObjectURL(levels.pop()?.url ?? '');
  change({sheet: levels.length ? viewerView : null});
}

function closeAll() {
  while (levels.length) {
    closeLevel();
  }
}

function step(/** @type {number} */ by) {
  const {parts, index, bodyView} = levels[levels.length - 1];
  if (parts[index + by]) {
    closeLevel();
    openViewer(parts, index + by, bodyView);
  }
}

async function load(/** @type {Level} */ level) {
  level.content = await contentOf(level).catch(() => cannotShow);
  if (!levels.includes(level)) {
    URL.revokeObjectURL(level.url ?? '');
  }
  change();
}

const cannotShow = () => html`<p class="soft pad" role="alert">${t('cannotShow')}</p>`;

/** @returns {Promise<() => unknown>} */
async function contentOf(/** @type {Level} */ level) {
  const part = level.parts[level.index];
  const name = fileNameOf(part, t('unnamed'));
  switch (previewOf(part)) {
    case 'image': {
      const url = (level.url = await imageUrl({...part, type: typeOf(part)}));
      await Object.assign(new Image(), {src: url}).decode();
      return () => html`<img class="photo" src=${url} alt=${name}>`;
    }
    case 'pdf': {
      const url = (level.url = URL.createObjectURL(new Blob([await bytesOf(part)], {type: 'application/pdf'})));
      return () => html`<iframe class="pdf" src=${url} title=${name}></iframe>`;
    }
    case 'message': {
      const mail = await parsedMail(part);
      const attached = {...mail, id: part.blobId};
      return mail ? () => messageView(attached, level.bodyView) : cannotShow;
    }
    default: {
      const text = textOf(await bytesOf(part, MAX_TEXT_BYTES), part);
      return () => html`<pre dir="auto">${text}</pre>${part.size > MAX_TEXT_BYTES ? html`<p class="soft pad">${t('truncated')}</p>` : ''}`;
    }
  }
}

/**
 * @param {any} mail
 * @param {BodyView} bodyView
 */
function messageView(mail, bodyView) {
  const fields = [[t('fieldFrom'), allWritten(mail.from)], [t('fieldTo'), allWritten(mail.to)], [t('fieldCc'), allWritten(mail.cc)], [t('fieldDate'), mail.sentAt && longTime(mail.sentAt)]];
  return html`<article class="mail"><div class="pad"><h3 dir=${wayOf(clean(mail.subject))}>${clean(mail.subject) || t('noSubject')}</h3>
    <dl class="small soft">${fields.filter(([, value]) => value).map(([name, value]) => html`<dt>${name}</dt><dd><bdi>${clean(value)}</bdi></dd>`)}</dl></div>
    ${bodyView(mail)}</article>`;
}

function pressed(/** @type {KeyboardEvent} */ event) {
  const by = {ArrowLeft: -1, ArrowRight: 1}[event.key];
  if (by) {
    step(document.dir === 'rtl' ? -by : by);
  }
}

function viewerView() {
  const level = levels[levels.length - 1];
  const {parts, index} = level;
  const part = parts[index];
  const name = fileNameOf(part, t('unnamed'));
  return html`<dialog class="viewer" aria-labelledby="viewer" @close=${closeAll} @keydown=${pressed}>
    <header class="line">
      ${levels.length > 1 ? iconButton('back', t('back'), closeLevel) : ''}
      <h2 id="viewer" class="grow cut"><bdi>${name}</bdi></h2>
      ${parts.length > 1
        ? html`${iconButton('previous', t('previous'), () => step(-1))}<span class="soft small" dir="ltr">${index + 1} / ${parts.length}</span>${iconButton('next', t('next'), () => step(1))}`
        : ''}
      <a class="button plain" href=${downloadPath({...part, name})} download=${name} title=${t('download')} aria-label=${t('download')}>${icon('download')}</a>
      ${iconButton('close', t('close'), closeAll)}
    </header>
    <div class="content" tabindex="0" autofocus>${repeat([level], (each) => each, (each) => each.content?.() ?? html`<p class="soft pad">…</p>`)}</div></dialog>`;
}
