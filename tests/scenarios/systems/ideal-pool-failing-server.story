    10.000 s  pc submits job 1 to big, a fax for pc (a).
    10.224 s  big accepts job 1.
    10.224 s  big notifies pc that job 1 has been received (e).
    20.000 s  pc2 submits job 2 to old, a fax for pc2 (a).
    21.339 s  old accepts job 2.
    21.339 s  old notifies pc2 that job 2 has been received (e).
    25.000 s  old starts draining and gets no new jobs.
    30.000 s  Job 1 moves from big to small instantly.
    30.000 s  big goes down.
   610.225 s  pc asks small for the image of job 1 (f).
   611.252 s  small sends pc the image of job 1 (a).
   611.476 s  Job 1 is delivered after 10 min 01 s.
   621.340 s  pc2 asks old for the image of job 2 (f).
   627.500 s  old sends pc2 the image of job 2 (a).
   628.840 s  Job 2 is delivered after 10 min 09 s.
   629.000 s  old has finished draining.
   629.000 s  old goes down.
