// Clipboards for tests, written in the forms of five programs. They are no recordings.

const wordItem = (level, marker, font, text) =>
  `<p class=MsoListParagraphCxSpMiddle style='text-indent:-18.0pt;mso-list:l0 level${level} lfo1'><![if !supportLists]><span
style='font-family:${font}'><span style='mso-list:Ignore'>${marker}<span style='font:7.0pt "Times New Roman"'>&nbsp;&nbsp;
</span></span></span><![endif]>${text}<o:p></o:p></p>`;

export const WORD = {
  "text/plain": "Meet at 3pm 4pm\r\n\r\n3.\tBuy milk\r\no\toat\r\n\uf0a7\tcold\r\n4.\tCall Bo\r\na)\ttoday\r\n",
  "text/html": `<html xmlns:o="urn:schemas-microsoft-com:office:office"><head><meta name=ProgId content=Word.Document>
<!--[if gte mso 9]><xml><w:WordDocument><w:View>Normal</w:View></w:WordDocument></xml><![endif]-->
<style><!-- p.MsoNormal, li.MsoNormal {margin-bottom:8.0pt; font-family:"Calibri",sans-serif;} --></style></head>
<body lang=EN-GB><!--StartFragment-->
<p class=MsoNormal>Meet at <s>3pm </s><b style='mso-bidi-font-weight:normal'>4pm<o:p></o:p></b></p>
<p class=MsoNormal><o:p>&nbsp;</o:p></p>
${wordItem(1, "3.", "Calibri", "Buy\r\nmilk")}${wordItem(2, "o", '"Courier New"', "oat")}
${wordItem(3, "\uf0a7", "Wingdings", "cold")}${wordItem(1, "4.", "Calibri", "Call <i>Bo</i>")}
${wordItem(2, "a)", "Calibri", "today")}<!--EndFragment--></body></html>`,
};

const span = (text, style = "") =>
  `<span style="font-family:Arial,sans-serif;font-weight:400;font-style:normal;text-decoration:none;white-space:pre;white-space:pre-wrap;${style}">${text}</span>`;
const paragraph = (...spans) => `<p dir="ltr" style="margin-top:0pt;margin-bottom:0pt;">${spans.join("")}</p>`;
const item = (level, type, text) =>
  `<li style="list-style-type:${type};white-space:pre;" aria-level="${level}">${paragraph(span(text))}</li>`;
const FIXED = "font-family:'Roboto Mono',monospace;";

export const GOOGLE_DOCS = {
  "text/plain": "Plan\nRead the brief now\n\nDraft\nTitle\nShip\ncd app\nmake",
  "text/html": [
    `<meta charset="utf-8"><b style="font-weight:normal;" id="docs-internal-guid-1"><h2>${span("Plan")}</h2>`,
    paragraph(span("Read "), `<a href="https://a.example/">${span("the brief")}</a>`, span(" now", "font-weight:700")),
    `<br><ol start="2">${item(1, "decimal", "Draft")}<ol>${item(2, "lower-alpha", "Title")}</ol>`,
    `${item(1, "decimal", "Ship")}</ol>${paragraph(span("cd app", FIXED))}${paragraph(span("make", FIXED))}`,
    '</b><br class="Apple-interchange-newline">',
  ].join(""),
};

export const EXCEL = {
  "text/plain": 'Item\tCost\r\n"Tea\nor | coffee"\t4.50\r\nCake\t12\r\n',
  "text/html":
    `<html><head><meta name=ProgId content=Excel.Sheet><style><!--table {mso-displayed-decimal-separator:"\\.";}
td {font-weight:400; white-space:nowrap;}
.xl65 {font-weight:700;}
.xl66 {text-decoration:line-through;}
--></style></head><body><table border=0 style='border-collapse:collapse'><!--StartFragment-->
 <col width=64 span=2>
 <tr height=20><td class=xl65>Item</td> <td class=xl65>Cost</td></tr>
 <tr><td>Tea<br>
    or | coffee</td> <td align=right>4.50</td></tr>
 <tr style='display:none'><td>Filtered</td> <td align=right>1</td></tr>
 <tr><td class=xl66>Cake</td> <td align=right>12</td></tr>
<!--EndFragment--></table></body></html>`,
};

export const VS_CODE = {
  "text/plain": "def f(*a):\r\n\r\n\treturn a < 1\r\n",
  "text/html": `<div style="font-family: Consolas, 'Courier New', monospace;font-weight: normal;white-space: pre;">` +
    '<div><span style="color: #569cd6;font-style: italic;">def</span><span> f(*a):</span></div><br>' +
    "<div><span>&#160; &#160; return a &lt; 1</span></div></div>",
  "vscode-editor-data": '{"version":1,"isFromEmptySelection":false,"multicursorText":null,"mode":"python"}',
};

export const WEB_PAGE = {
  "text/plain": "Run make for 103 files\n\nThen\n\nBuy milk\noat\nCall Bo\nSo be it\nls\n\n  pwd",
  "text/html":
    `<p style="margin: 0px 0px 16px; font-family: &quot;Segoe UI&quot;; font-weight: 400">Run<span>&nbsp;</span><code>make</code>
 for 10<sup>3</sup> files <img alt="🎉" src="a.png"><img alt="A chart" src="b.png"></p><p title="a > b">Then</p>
<ol><li><p>Buy milk</p><ul><li><input type="checkbox" checked> oat</ul><li value="7">Call Bo</ol>
<blockquote><p>So <em>be</em> it</p></blockquote><script>if (a <b) c()</script><span hidden>unseen</span>
<pre><code class="language-sh">ls\n\n  pwd\n</code></pre>`,
};

/** Stands in for a `DataTransfer`. */
export const clipboard = (types, ...names) => ({
  getData: (type) => types[type] ?? "",
  files: names.map((name) => ({ name })),
});
