/**
 * The URL paths at which these frameworks usually serve their OpenAPI document: FastAPI, NestJS, Fastify, springdoc,
 * drf-spectacular, Django Ninja, swag, swagger-ui-express, Swashbuckle, ASP.NET, Quarkus, and utoipa.
 */
export const USUAL_PATHS = [
  ...["/openapi.json", "/api-json", "/docs-json", "/api/docs-json", "/api-docs-json", "/swagger-json"],
  ...["/documentation/json", "/docs/json", "/v3/api-docs", "/api/schema/", "/schema/", "/api/openapi.json"],
  ...["/api/v1/openapi.json", "/swagger/doc.json", "/swagger.json", "/api-docs.json", "/openapi.yaml"],
  ...["/swagger/v1/swagger.json", "/openapi/v1.json", "/q/openapi", "/api-docs/openapi.json"],
];
