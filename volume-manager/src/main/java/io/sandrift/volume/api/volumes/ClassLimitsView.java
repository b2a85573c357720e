package io.sandrift.volume.api.volumes;

import io.sandrift.volume.api.AnswerOf;

/** The limits that a service class gives its volumes. */
@AnswerOf({"GET /v1/limits/{service}", "PUT /v1/limits/{service}", "DELETE /v1/limits/{service}"})
public record ClassLimitsView(String serviceClass, LimitsView limits) {}
