    10.000 s  pc gives big job 1, a document for pc (a).
    10.224 s  big accepts job 1.
    10.224 s  big tells pc that job 1 has come (e).
    20.000 s  pc2 gives old job 2, a document for pc2 (a).
    21.339 s  old accepts job 2.
    21.339 s  old tells pc2 that job 2 has come (e).
    25.000 s  old is to be taken out of use and gets no new jobs.
    30.000 s  Job 1 moves from big to small at once.
    30.000 s  big stops.
   610.225 s  pc asks small for the image of job 1 (f).
   611.252 s  small sends pc the image of job 1 (a).
   611.476 s  Job 1 is delivered, 10 min 01 s after it came.
   621.340 s  pc2 asks old for the image of job 2 (f).
   627.500 s  old sends pc2 the image of job 2 (a).
   628.840 s  Job 2 is delivered, 10 min 09 s after it came.
   629.000 s  old has nothing left to do.
   629.000 s  old stops.
