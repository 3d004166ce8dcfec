// Decides whether a paste means the clipboard's files or its text.
//
// File managers and browsers put a name, a path or an address beside a file. Office programs put a picture beside a text.

const ADDRESS = /^(?:(?:https?|blob|data):\S+|file:\/\/.+)$/i;
const PATH = /^(?:~?\/|[a-z]:\\|\\\\)/i;
/** Browsers rename a copied picture to `image.png`, so its own name is unknown. */
const PICTURE = /\.(?:avif|bmp|gif|heic|jpe?g|png|svg|tiff?|webp)$/i;
const UNSEEN = /<!--[^]*?(?:-->|$)|<(style|title)\b[^]*?(?:<\/\1>|$)|<[^>]*>?|&nbsp;/gi;

/** A file manager may hide the ending. @param {string} line @param {File[]} files */
function namesAFile(line, files) {
  const last = PATH.test(line) ? line.split(/[/\\]/).at(-1) : line;
  const names = files.flatMap(({ name }) => [name, name.replace(/\.\w+$/, "")]);
  return ADDRESS.test(line) || PICTURE.test(line) || names.some((name) => name.normalize() === last);
}

/** The files to attach. With none, the text is pasted. @param {DataTransfer | null} data @returns {File[]} */
export function pastedFiles(data) {
  if (!data?.files.length) return [];
  const files = [...data.files];
  const text = data.getData("text/plain").trim().normalize();
  if (!text) return files;

  // A cell of a spreadsheet may hold an address, too. Its HTML then has that text.
  const html = data.getData("text/html");
  if (html.replace(UNSEEN, "").trim()) return [];

  const isName = /<img\b/i.test(html) || text.split(/[\r\n]+/).every((line) => namesAFile(line.trim(), files));
  return isName ? files : [];
}
