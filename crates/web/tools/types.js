// Writes the schemas of the OpenAPI document as JSDoc types. `deno task types` runs it.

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

export function types() {
  const { schemas } = JSON.parse(readFileSync(DOCUMENT, "utf8")).components;
  const typedef = ([name, schema]) => `/**\n * @typedef {${typeOf(schema)}} ${name}\n */\n`;
  return [HEAD, ...Object.entries(schemas).map(typedef)].join("\n");
}

if (import.meta.main) writeFileSync(TYPES, types());
