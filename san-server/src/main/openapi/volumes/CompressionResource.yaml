tag: volumes
paths:
  /v1/volumes/{name}/compression-estimate:
    parameters: [VolumeName]
    get:
      operationId: estimateCompression
      summary: "Read a sample of a volume's data for a few seconds, and say what compression would save"
      responses:
        200:
          description: "The sizes of all copies, with snapshots and linked clones"
          record: CompressionEstimateView
          example:
            volume: files
            usedBytes: 4294967296
            compressedBytes: 2254857830
            coldBytes: 2684354560
            missing: []
      problems: [404]
