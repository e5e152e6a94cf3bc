openapi: 3.1.0
info:
  title: Millrace
  version: "1"
  description: >-
    Shows and controls the pipelines of one instance. Every POST needs the header
    `Authorization: Bearer TOKEN` with `http.token` or `HTTP_TOKEN` of the instance, or else the content of its token file.
    Without it, a GET returns states, counts and positions, but no document, `_id` or error message that could quote one.
    The response header `Millrace-Token` is then `missing`, and otherwise `accepted`.
paths:
  /:
    get:
      summary: The web page
      responses:
        "200": {description: HTML}
  /page.js:
    get:
      summary: The program of the web page
      responses:
        "200": {description: JavaScript}
  /page.css:
    get:
      summary: The style of the web page
      responses:
        "200": {description: CSS}
  /page/{file}:
    get:
      summary: The modules of the web page, and its chart library
      parameters: [{name: file, in: path, required: true, schema: {type: string}}]
      responses:
        "200": {description: JavaScript or CSS}
        "404": {description: no such file}
  /health:
    get:
      summary: Whether MongoDB and all targets answer
      responses:
        "200": {description: all answer}
        "503": {description: some do not}
  /health/live:
    get:
      summary: Whether the process runs
      responses:
        "200": {description: it does}
  /health/ready:
    get:
      summary: Whether every pipeline runs, or this instance is a follower
      responses:
        "200": {description: yes}
        "503": {description: no}
  /health/joined:
    get:
      summary: Whether this instance is alone or has joined its cluster, so that a rolling update may continue
      responses:
        "200": {description: it has}
        "503": {description: it waits for its place or for a leader}
  /leader:
    get:
      summary: The web page of the leader, with a slash at the end
      responses:
        "200": {description: HTML}
        "302": {description: the slash is missing}
  /leader/{path}:
    parameters: [{name: path, in: path, required: true, schema: {type: string}, description: any other path; its slashes are not encoded}]
    get:
      summary: Passes the request to the leader; without one, this instance answers
      responses:
        default: {description: the response of the leader}
        "502": {description: the leader does not answer}
    post:
      summary: Passes the request to the leader, if this instance accepts its token
      security: [{token: []}]
      responses:
        default: {description: the response of the leader}
        "502": {description: the leader does not answer}
  /metrics:
    get:
      summary: Figures for Prometheus
      responses:
        "200": {description: text}
  /api/openapi.yaml:
    get:
      summary: This description
      responses:
        "200": {description: YAML}
  /api/instance:
    get:
      summary: Version, id and address of this instance
      responses:
        "200": {description: JSON}
  /api/configuration:
    get:
      summary: The file of this instance, and digests of its pipelines' settings
      parameters:
        - name: saved
          in: query
          description: With true, also the digests of the file as it is now
          schema: {type: boolean}
      responses:
        "200": {description: JSON}
  /api/cluster:
    get:
      summary: The instances of the cluster, and their roles
      responses:
        "200": {description: JSON}
  /api/access:
    get:
      summary: Which token changes and documents require
      parameters:
        - {name: challenge, in: query, schema: {type: string}, description: "a random text; commands on the instance's machine get a `proof` that it wrote the file"}
      responses:
        "200": {description: "`token` is `configured`, `generated` (with its `file`) or `none`"}
    post:
      summary: Checks the token, and changes nothing
      security: [{token: []}]
      responses:
        "200": {description: the token is right}
        default: {$ref: "#/components/responses/refused"}
  /api/reload:
    post:
      summary: Reads the configuration file again, and restarts pipelines that changed
      security: [{token: []}]
      responses:
        "200": {$ref: "#/components/responses/done"}
        "202": {$ref: "#/components/responses/accepted"}
        default: {$ref: "#/components/responses/refused"}
  /api/requests/{id}/wait:
    parameters: [{name: id, in: path, required: true, schema: {type: string}, description: "`request` of a 202"}]
    post:
      summary: Waits again for a change that was answered with 202, and returns its result
      security: [{token: []}]
      responses:
        "200": {$ref: "#/components/responses/done"}
        "202": {$ref: "#/components/responses/accepted"}
        default: {$ref: "#/components/responses/refused"}
  /api/pipelines:
    get:
      summary: State, verdict, lag, position, snapshot progress and live views of each pipeline
      parameters:
        - {name: collections, in: query, schema: {enum: [none]}, description: "leaves the list of collections out"}
        - {name: records, in: query, schema: {enum: [read]}, description: "first reads again what is stored about the pipelines, which contacts their targets"}
        - {name: types, in: query, schema: {enum: [review]}, description: "the running pipelines read the requests of `tables upgrade` in their targets, and look for fields with new types"}
      responses:
        "200": {description: JSON}
  /api/pipelines/{name}/collections:
    parameters: [{$ref: "#/components/parameters/pipeline"}]
    get:
      summary: Collections with their changes, their dead letters and the progress of their snapshots
      parameters:
        - {name: search, in: query, schema: {type: string}, description: "a part of their names"}
        - {name: order, in: query, schema: {enum: [trouble, name, age, changes, dead_letters], default: trouble}, description: "what comes first"}
        - {name: from, in: query, schema: {type: integer}, description: "how many to leave out"}
        - {name: limit, in: query, schema: {type: integer, maximum: 1000, default: 100}, description: "the most to return"}
      responses:
        "200": {description: JSON}
        "404": {$ref: "#/components/responses/refused"}
    post:
      summary: Adds or removes collections
      security: [{token: []}]
      requestBody: {content: {application/json: {schema: {type: object, properties: {add: {type: array, items: {type: string}}, remove: {type: array, items: {type: string}}}}}}}
      responses:
        "200": {$ref: "#/components/responses/done"}
        "202": {$ref: "#/components/responses/accepted"}
        default: {$ref: "#/components/responses/refused"}
  /api/pipelines/{name}/figures:
    parameters: [{$ref: "#/components/parameters/pipeline"}]
    get:
      summary: Rate, lag, dead letters and memory over time
      parameters:
        - {name: span, in: query, schema: {enum: [minutes, hour, day], default: hour}, description: "the last five minutes, hour or day"}
      responses:
        "200": {description: JSON}
        "404": {$ref: "#/components/responses/refused"}
  /api/pipelines/{name}/history:
    parameters: [{$ref: "#/components/parameters/pipeline"}]
    get:
      summary: The last 20 errors and restarts in this process, the newest first
      responses:
        "200": {description: JSON}
        "404": {$ref: "#/components/responses/refused"}
  /api/pipelines/{name}/notices:
    parameters: [{$ref: "#/components/parameters/pipeline"}]
    get:
      summary: Postponed changes, missing values and new column types for people, with each advice once
      responses:
        "200": {description: JSON}
        "404": {$ref: "#/components/responses/refused"}
  /api/pipelines/{name}/snapshot:
    parameters: [{$ref: "#/components/parameters/pipeline"}]
    post:
      summary: Takes a new snapshot of collections
      security: [{token: []}]
      requestBody: {content: {application/json: {schema: {type: object, properties: {collections: {type: array, items: {type: string}, description: "none means all"}, overwrite: {type: boolean, description: "also DELETES the rows that the settings keep"}, keep_rows: {type: boolean, description: "names the default: those rows stay, even if it is false"}}}}}}
      responses:
        "200": {$ref: "#/components/responses/done"}
        "202": {$ref: "#/components/responses/accepted"}
        default: {$ref: "#/components/responses/refused"}
  /api/pipelines/{name}/pause:
    parameters: [{$ref: "#/components/parameters/pipeline"}]
    post:
      summary: Pauses snapshots
      security: [{token: []}]
      requestBody: {content: {application/json: {schema: {type: object, properties: {collections: {type: array, items: {type: string}, description: "none means all"}}}}}}
      responses:
        "200": {$ref: "#/components/responses/done"}
        "202": {$ref: "#/components/responses/accepted"}
        default: {$ref: "#/components/responses/refused"}
  /api/pipelines/{name}/resume:
    parameters: [{$ref: "#/components/parameters/pipeline"}]
    post:
      summary: Continues snapshots
      security: [{token: []}]
      requestBody: {content: {application/json: {schema: {type: object, properties: {collections: {type: array, items: {type: string}, description: "none means all"}}}}}}
      responses:
        "200": {$ref: "#/components/responses/done"}
        "202": {$ref: "#/components/responses/accepted"}
        default: {$ref: "#/components/responses/refused"}
  /api/pipelines/{name}/renew:
    parameters: [{$ref: "#/components/parameters/pipeline"}]
    post:
      summary: Writes the current documents with these ids to the target again
      security: [{token: []}]
      requestBody: {content: {application/json: {schema: {type: object, properties: {collection: {type: string}, ids: {type: array, maxItems: 1000, items: {type: string}}}}}}}
      responses:
        "200": {$ref: "#/components/responses/done"}
        "202": {$ref: "#/components/responses/accepted"}
        default: {$ref: "#/components/responses/refused"}
  /api/pipelines/{name}/verified:
    parameters: [{$ref: "#/components/parameters/pipeline"}]
    post:
      summary: Takes the result of the command `verify`, for the verdict. Any release can change the form of `result`
      security: [{token: []}]
      requestBody: {content: {application/json: {schema: {type: object, properties: {result: {type: string}}}}}}
      responses:
        "200": {$ref: "#/components/responses/done"}
        default: {$ref: "#/components/responses/refused"}
  /api/pipelines/{name}/audit:
    parameters: [{$ref: "#/components/parameters/pipeline"}]
    get:
      summary: What the audit knows of each collection, and the rows that differ; their `_id`s and the names of their fields require the token
      security: [{token: []}, {}]
      parameters:
        - {name: search, in: query, schema: {type: string}, description: "a part of the collections' names"}
        - {name: limit, in: query, schema: {type: integer, maximum: 10000, default: 100}, description: "the length of each list"}
      responses:
        "200": {description: JSON}
        "404": {$ref: "#/components/responses/refused"}
  /api/pipelines/{name}/verify:
    parameters: [{$ref: "#/components/parameters/pipeline"}]
    get:
      summary: How far the last comparison is, or its result
      description: >-
        The result counts the missing, different and extra rows of up to 20 collections, and names up to 50 of these
        rows. Their ids require the token.
      responses:
        "200": {description: JSON}
        "404": {$ref: "#/components/responses/refused"}
    post:
      summary: Compares all documents with the target in the background
      security: [{token: []}]
      responses:
        "200": {$ref: "#/components/responses/done"}
        "202": {$ref: "#/components/responses/accepted"}
        default: {$ref: "#/components/responses/refused"}
  /api/pipelines/{name}/stop:
    parameters: [{$ref: "#/components/parameters/pipeline"}]
    post:
      summary: Stops the pipeline until a start, and stores that
      security: [{token: []}]
      responses:
        "200": {$ref: "#/components/responses/done"}
        "202": {$ref: "#/components/responses/accepted"}
        default: {$ref: "#/components/responses/refused"}
  /api/pipelines/{name}/start:
    parameters: [{$ref: "#/components/parameters/pipeline"}]
    post:
      summary: Starts a pipeline that has failed or is stopped on request, with the configuration file as it is
      security: [{token: []}]
      requestBody: {content: {application/json: {schema: {type: object, properties: {overwrite: {type: boolean, description: "makes the target equal to the source, which DELETES other rows"}}}}}}
      responses:
        "200": {$ref: "#/components/responses/done"}
        "202": {$ref: "#/components/responses/accepted"}
        default: {$ref: "#/components/responses/refused"}
  /api/pipelines/{name}/restart:
    parameters: [{$ref: "#/components/parameters/pipeline"}]
    post:
      summary: Starts the pipeline again, with the configuration file as it is
      security: [{token: []}]
      responses:
        "200": {$ref: "#/components/responses/done"}
        "202": {$ref: "#/components/responses/accepted"}
        default: {$ref: "#/components/responses/refused"}
  /api/pipelines/{name}/reload:
    parameters: [{$ref: "#/components/parameters/pipeline"}]
    post:
      summary: Reads the configuration file again, and restarts the pipeline if it changed
      security: [{token: []}]
      responses:
        "200": {$ref: "#/components/responses/done"}
        "202": {$ref: "#/components/responses/accepted"}
        default: {$ref: "#/components/responses/refused"}
  /api/pipelines/{name}/deadletters:
    parameters: [{$ref: "#/components/parameters/pipeline"}]
    get:
      summary: Documents that the target rejected; `id`, `after`, `next` and the target's reason require the token
      security: [{token: []}, {}]
      parameters:
        - {name: collection, in: query, schema: {type: string}, description: "of this collection"}
        - {name: id, in: query, schema: {type: string}, description: "of this document"}
        - {name: limit, in: query, schema: {type: integer, maximum: 1000, default: 100}, description: "the most to return"}
        - {name: after, in: query, schema: {type: string}, description: "`next` of the page before"}
        - {name: order, in: query, schema: {enum: [newest]}, description: "the newest first, without a count"}
      responses:
        "200": {description: JSON}
        "404": {$ref: "#/components/responses/refused"}
  /api/pipelines/{name}/deadletters/document:
    parameters: [{$ref: "#/components/parameters/pipeline"}]
    get:
      summary: One dead letter with its document
      security: [{token: []}]
      parameters:
        - {name: collection, in: query, schema: {type: string}, description: "required"}
        - {name: id, in: query, schema: {type: string}, description: "required"}
      responses:
        "200": {description: JSON}
        "404": {$ref: "#/components/responses/refused"}
  /api/pipelines/{name}/deadletters/replay:
    parameters: [{$ref: "#/components/parameters/pipeline"}]
    post:
      summary: Sends the current documents of dead letters to the target again
      security: [{token: []}]
      requestBody: {content: {application/json: {schema: {type: object, properties: {collection: {type: string}, id: {type: string}, all: {type: boolean}, limit: {type: integer, maximum: 1000}, after: {type: string}}}}}}
      responses:
        "200": {$ref: "#/components/responses/done"}
        "202": {$ref: "#/components/responses/accepted"}
        default: {$ref: "#/components/responses/refused"}
  /api/pipelines/{name}/deadletters/discard:
    parameters: [{$ref: "#/components/parameters/pipeline"}]
    post:
      summary: Forgets dead letters
      security: [{token: []}]
      requestBody: {content: {application/json: {schema: {type: object, properties: {collection: {type: string}, id: {type: string}, all: {type: boolean}, limit: {type: integer, maximum: 1000}, after: {type: string}}}}}}
      responses:
        "200": {$ref: "#/components/responses/done"}
        "202": {$ref: "#/components/responses/accepted"}
        default: {$ref: "#/components/responses/refused"}
components:
  parameters:
    pipeline: {name: name, in: path, required: true, schema: {type: string}, description: name of the pipeline}
  securitySchemes:
    token: {type: http, scheme: bearer}
  responses:
    done: {description: done and stored}
    accepted:
      description: accepted, but not complete within 30 seconds
      content:
        application/json:
          schema: {type: object, properties: {message: {type: string}, request: {type: string}}}
    refused:
      description: not done; the message says why (413 if the body is larger than 1 MiB)
      content:
        application/json:
          schema: {type: object, properties: {code: {type: string}, message: {type: string}}}
