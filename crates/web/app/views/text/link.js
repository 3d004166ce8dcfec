// Names the real host of a link whose label looks like the address of another one.

const HOST = /^\s*(https?:\/\/)?([\p{L}\p{M}\p{N}_-]+(?:\.[\p{L}\p{M}\p{N}_-]+)+)(\/?)/iu;
/** A label such as `setup.py` is the name of a file, although some of these endings are also domains. */
const FILE = new RegExp(
  "\\.(?:c|cpp|cs|css|csv|docx?|gif|go|gz|h|heic|html?|ipynb|java|jpe?g|jsx?|json|key|log|md|mov|mp[34]|odt|pdf|php|" +
    "png|pptx?|py|rb|rs|sh|sql|svg|tar|tgz|toml|tsx?|txt|wav|web[mp]|xlsx?|xml|ya?ml|zip)$",
  "i",
);

/** The host that a browser would contact. Empty if the address has none. @param {string} address */
function hostOf(address) {
  try {
    return new URL(address).hostname.replace(/^www\./, "");
  } catch {
    return "";
  }
}

/**
 * The text to put behind the link, such as ` (evil.example)`. Empty if the label is honest.
 * @param {string} label
 * @param {string} address
 */
export function hostWarning(label, address) {
  const [start = "", scheme, shown, path] = HOST.exec(label.slice(0, 1000).replace(/\p{Cf}/gu, "")) ?? [];
  if (!shown || (scheme && path && address.startsWith(start))) return "";
  const isName = FILE.test(shown) || (/\.\d[^.]*$/.test(shown) && !/^\d+(?:\.\d+){3}$/.test(shown));
  if (isName && !scheme && !path) return "";
  const real = hostOf(address);
  return real && hostOf(`https://${shown}`) !== real ? ` (${real})` : "";
}
