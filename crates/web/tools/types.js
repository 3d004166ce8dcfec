// Writes the schemas and the routes of the OpenAPI document as JSDoc types. `deno task types` runs it.

import { readFileSync, writeFileSync } from "node:fs";

export const TYPES = new URL("../app/api/types.js", import.meta.url);
const DOCUMENT = new URL("../../api/openapi.json", import.meta.url);
const HEAD =
  "// The types of the API. `deno task types` writes this file from crates/api/openapi.json.\n// deno-fmt-ignore-file\n";

function objectOf({ properties, required = [] }) {
  if (!properties) return "Record<string, any>";
  const field = ([name, schema]) => ` *   ${name}${required.includes(name) ? "" : "?"}: ${typeOf(schema)},\n`;
  return `{\n${Object.entries(properties).map(field).join("")} * }`;
}

function typeOf(schema) {
  if (schema.$ref) return schema.$ref.split("/").at(-1);
  if (schema.enum) return schema.enum.map((value) => JSON.stringify(value)).join(" | ");
  if (schema.allOf) return schema.allOf.map(typeOf).join(" & ");
  if (schema.oneOf) return schema.oneOf.map(typeOf).join(" | ");
  const named = (type) => {
    if (type === "array") return `Array<${typeOf(schema.items ?? {})}>`;
    if (type === "object") return objectOf(schema);
    return type === "integer" ? "number" : type;
  };
  return [schema.type ?? "unknown"].flat().map(named).join(" | ");
}

/** The type of a successful response. One that is not JSON is `unknown`. */
function responseOf({ responses }) {
  const successes = Object.entries(responses).filter(([status]) => status.startsWith("2"));
  const all = successes.map(([, { content }]) => typeOf(content?.["application/json"]?.schema ?? {}));
  return [...new Set(all)].join(" | ") || "unknown";
}

/** A tree with a level for each segment of a path. `*` stands for a parameter, and a method leads to its response. */
function routesOf(paths) {
  const root = {};
  for (const [path, operations] of Object.entries(paths)) {
    const segments = path.replace(/\{\w+\}/g, "*").split("/").slice(1);
    const node = segments.reduce((parent, segment) => parent[segment] ??= {}, root);
    for (const [method, operation] of Object.entries(operations)) node[method.toUpperCase()] = responseOf(operation);
  }
  return root;
}

function treeOf(node, indent = " * ") {
  if (typeof node === "string") return node;
  const field = ([name, child]) => `${indent}  "${name}": ${treeOf(child, `${indent}  `)},\n`;
  return `{\n${Object.entries(node).map(field).join("")}${indent}}`;
}

export function types() {
  const { components, paths } = JSON.parse(readFileSync(DOCUMENT, "utf8"));
  const typedef = (name, type) => `/**\n * @typedef {${type}} ${name}\n */\n`;
  const schemas = Object.entries(components.schemas).map(([name, schema]) => typedef(name, typeOf(schema)));
  return [HEAD, ...schemas, typedef("Routes", treeOf(routesOf(paths)))].join("\n");
}

if (import.meta.main) writeFileSync(TYPES, types());
